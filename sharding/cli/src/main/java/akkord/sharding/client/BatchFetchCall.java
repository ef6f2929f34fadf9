package akkord.sharding.client;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@code FetchStream} that is carried by {@code Batches.Fetch} and decoded here. It continues with {@code FetchStream} itself at a
 * malformed record, for which the node then gives the error. Thread-safe.
 */
final class BatchFetchCall extends ClientCall<FetchRequest, FetchResponse> {

    private record PartitionName(String topic, int partition) {}

    private final Channel channel;
    private final BatchDecoder decoder = new BatchDecoder();

    /** The next position of each partition that has neither ended nor failed. */
    private final Map<PartitionName, PartitionFetch> positions = new LinkedHashMap<>();

    private FetchRequest request = FetchRequest.getDefaultInstance();
    private Listener<FetchResponse> listener = new Listener<>() {};
    private @Nullable ClientCall<FetchRequest, FetchResponse> call;
    private int demand;
    private boolean isCancelled;

    BatchFetchCall(Channel channel) {
        this.channel = channel;
    }

    @Override
    public synchronized void start(Listener<FetchResponse> listener, Metadata headers) {
        this.listener = listener;
    }

    /** Starts the call only now, so that a fallback always has the request. Also half-closes it. */
    @Override
    public synchronized void sendMessage(FetchRequest first) {
        request = first;
        for (PartitionFetch fetch : first.getPartitionsList())
            positions.put(new PartitionName(fetch.getTopic(), fetch.getPartition()), fetch);
        open(BatchesMethods.FETCH, first, new Decoding());
    }

    @Override
    public void halfClose() {}

    @Override
    public synchronized void request(int responses) {
        demand += responses;
        if (call != null) call.request(responses);
    }

    @Override
    public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
        isCancelled = true;
        if (call != null) call.cancel(message, cause);
    }

    private synchronized void advance(FetchResponse response) {
        demand--;
        for (PartitionRecords part : response.getPartitionsList()) {
            PartitionName name = new PartitionName(part.getTopic(), part.getPartition());
            Start next = Start.newBuilder().setOffset(part.getNextOffset()).build();
            if (part.hasError() || part.getEnd()) positions.remove(name);
            else
                positions.computeIfPresent(
                        name, (same, fetch) -> fetch.toBuilder().setStart(next).build());
        }
    }

    /** @return false if the call was cancelled */
    private synchronized boolean continueWithRecords() {
        if (isCancelled) return false;
        open(
                FetchMethods.FETCH_STREAM,
                request.toBuilder()
                        .clearPartitions()
                        .addAllPartitions(positions.values())
                        .build(),
                listener);
        return true;
    }

    private void open(
            MethodDescriptor<FetchRequest, FetchResponse> method,
            FetchRequest only,
            Listener<FetchResponse> responses) {
        ClientCall<FetchRequest, FetchResponse> opened = channel.newCall(method, CallOptions.DEFAULT);
        call = opened;
        opened.start(responses, new Metadata());
        opened.request(demand);
        opened.sendMessage(only);
        opened.halfClose();
    }

    private synchronized void endBatches() {
        if (call != null) call.cancel("a record cannot be decoded", null);
    }

    private final class Decoding extends Listener<FetchResponse> {

        private boolean isMalformed;

        @Override
        public void onMessage(FetchResponse response) {
            if (isMalformed) return;
            try {
                FetchResponse decoded = decoder.decoded(response);
                advance(decoded);
                listener.onMessage(decoded);
            } catch (IOException malformed) {
                isMalformed = true;
                endBatches();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!isMalformed || !continueWithRecords()) listener.onClose(status, trailers);
        }
    }
}
