package akkord.sharding.client;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.BatchesResult;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RecordPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ProduceStream} for one topic, outside of transactions, that sends its requests as batches. The node numbers, forwards and
 * retries those as it does with records. It sends records instead if the node takes no batches, or has to read the records anyway.
 */
public final class BatchStream implements RequestStream {

    /** Added partitions and a new routing rule take effect within this time. */
    private static final Duration REFRESH_EVERY = Duration.ofSeconds(1);

    private final AkkordClient node;
    private final ProduceStream.Listener listener;
    private final TopicRouter router;

    /** Opened by the first request, because locating the topic may create it. */
    private volatile @Nullable ProduceStream stream;

    public BatchStream(AkkordClient node, String topic, ProduceStream.Listener listener) {
        this.node = node;
        this.listener = listener;
        this.router = new TopicRouter(topic, REFRESH_EVERY);
    }

    @Override
    public void send(ProduceRequest request) throws InterruptedException {
        ProduceStream open = stream;
        if (open == null) stream = open = open();
        open.send(request);
    }

    @Override
    public void finish(Duration atMost) throws InterruptedException {
        ProduceStream open = stream;
        if (open != null) open.finish(atMost);
    }

    @Override
    public long unansweredRecords() {
        ProduceStream open = stream;
        return open == null ? 0 : open.unansweredRecords();
    }

    private ProduceStream open() throws InterruptedException {
        boolean takesBatches = refresh()
                && !router.layout().getHasRoutingRule()
                && !router.layout().getRequiresSchemas();
        return takesBatches
                ? node.produceStream(BatchesMethods.PRODUCE, this::encode, listener)
                : node.produceStream(listener);
    }

    /** @return false if the node refused; the write that follows reports the cause if it concerns that too */
    private boolean refresh() throws InterruptedException {
        try {
            router.refresh(node, false);
            return true;
        } catch (ServerRefusedException refused) {
            return false;
        }
    }

    private ProduceStream.Encoded<ProduceBatchesRequest, ProduceBatchesResponse> encode(ProduceRequest request)
            throws InterruptedException {
        refresh();
        int[] partitions = partitions(request);
        Map<Integer, List<NewRecord>> byPartition = new LinkedHashMap<>();
        for (int i = 0; i < partitions.length; i++)
            byPartition
                    .computeIfAbsent(partitions[i], first -> new ArrayList<>())
                    .add(request.getRecords(i));
        BatchEncoder encoder = router.encoder();
        ProduceBatchesRequest.Builder batches = ProduceBatchesRequest.newBuilder()
                .setTopic(request.getTopic())
                .setAcks(request.getAcks())
                .setCompression(request.getCompression())
                .setCorrelationId(request.getCorrelationId())
                .setTimeoutMs(request.getTimeoutMs());
        byPartition.forEach((partition, records) ->
                batches.addPartitionsBuilder().setPartition(partition).setBatches(encoder.encode(records)));
        Placement placement = new Placement(request, partitions, List.copyOf(byPartition.keySet()), encoder);
        return new ProduceStream.Encoded<>(batches.build(), placement::decode);
    }

    private int[] partitions(ProduceRequest request) throws InterruptedException {
        if (!request.hasPartition()) return router.partitions(node, request.getRecordsList());
        int[] partitions = new int[request.getRecordsCount()];
        Arrays.fill(partitions, request.getPartition());
        return partitions;
    }

    /** @param partitions of each record @param sentOrder the partitions in the order of the results */
    private record Placement(ProduceRequest request, int[] partitions, List<Integer> sentOrder, BatchEncoder encoder) {

        ProduceResponse decode(ProduceBatchesResponse response) {
            ProduceResponse.Builder decoded =
                    ProduceResponse.newBuilder().setCorrelationId(response.getCorrelationId());
            if (response.hasError())
                return decoded.setError(response.getError()).build();
            Map<Integer, BatchesResult.Builder> results = new HashMap<>();
            for (int i = 0; i < sentOrder.size(); i++) {
                BatchesResult result = response.getResults(i);
                results.put(sentOrder.get(i), result.toBuilder());
                if (result.hasError() && !decoded.hasError()) decoded.setError(result.getError());
            }
            if (response.getResultsList().stream().allMatch(BatchesResult::hasError)) return decoded.build();
            for (int i = 0; i < partitions.length; i++) {
                BatchesResult.Builder rest = Objects.requireNonNull(results.get(partitions[i]));
                long offset = rest.getBaseOffset();
                if (offset >= 0) rest.setBaseOffset(offset + 1);
                decoded.addPositions(RecordPosition.newBuilder()
                        .setPartition(partitions[i])
                        .setOffset(offset)
                        .setTimestampMs(encoder.storedTimestampMillis(request.getRecords(i), rest.getAppendTimeMs())));
            }
            return decoded.build();
        }
    }
}
