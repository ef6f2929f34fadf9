package akkord.protocol.services.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of a client's request for one partition that another node leads. Any thread. */
final class ForwardedBatches {

    private static final long UNKNOWN = -1;

    private final BatchesPart head;
    private final ByteBuffer batches;
    private final @Nullable Supplier<ProduceRequest> asRecords;
    private final TopicPartition partition;
    private final int partBytesMax;
    private final CompletableFuture<AppendResult> answer = new CompletableFuture<>();
    private volatile long number;

    /**
     * @param head the destination and terms, without number, size and batches
     * @param asRecords the same write for a leader of an older release, with timestamps; null if that cannot take it
     * @param partBytesMax how much of it one message may carry
     */
    ForwardedBatches(
            BatchesPart head, ByteBuffer batches, @Nullable Supplier<ProduceRequest> asRecords, int partBytesMax) {
        this.head = head;
        this.batches = batches.slice();
        this.asRecords = asRecords;
        this.partition = new TopicPartition(head.getTopic(), head.getPartition());
        this.partBytesMax = partBytesMax;
    }

    TopicPartition partition() {
        return partition;
    }

    /** The leader's result. Fails if the outcome is unknown. */
    CompletableFuture<AppendResult> answer() {
        return answer;
    }

    /** Sets the request's number within its link. Call before {@link #parts}. */
    void number(long given) {
        number = given;
    }

    /** None if the request was abandoned while it waited in its link. */
    List<BatchesPart> parts() {
        if (answer.isDone()) return List.of();
        List<BatchesPart> parts = new ArrayList<>();
        for (int at = 0; at < batches.limit(); at += partBytesMax) {
            BatchesPart.Builder part = at == 0 ? head.toBuilder().setSize(batches.limit()) : BatchesPart.newBuilder();
            ByteBuffer bytes = batches.slice(at, Math.min(partBytesMax, batches.limit() - at));
            parts.add(part.setNumber(number)
                    .setBatches(UnsafeByteOperations.unsafeWrap(bytes))
                    .build());
        }
        return parts;
    }

    void answered(BatchesAppended appended) {
        answer.complete(
                appended.hasError()
                        ? new NotAppended(refusal(appended.getError()))
                        : new Appended(appended.getBaseOffset(), appended.getAppendTimeMs(), UNKNOWN));
    }

    void fail(Throwable why) {
        answer.completeExceptionally(why);
    }

    /** Sends the records as a client's produce request, for a node of an older release. */
    void sendBy(ForwardStream stream) {
        if (asRecords == null) {
            answer.complete(new NotAppended(new Refusal(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the node that leads partition " + partition
                            + " is of a release without transactions and batch calls")));
            return;
        }
        ProduceRequest request = asRecords.get();
        long firstTimestamp = request.getRecords(0).getTimestampMs();
        stream.send(request).whenComplete((response, lost) -> {
            if (lost != null) answer.completeExceptionally(lost);
            else answer.complete(result(response, firstTimestamp));
        });
    }

    /** Converts the leader's response; only its first position is needed. */
    private static AppendResult result(ProduceResponse response, long firstTimestamp) {
        if (response.hasError()) return new NotAppended(refusal(response.getError()));
        RecordPosition first = response.getPositions(0);
        boolean ownTime = first.getTimestampMs() == firstTimestamp;
        return new Appended(first.getOffset(), ownTime ? UNKNOWN : first.getTimestampMs(), UNKNOWN);
    }

    private static Refusal refusal(Failure failure) {
        ErrorCode code = Arrays.stream(ErrorCode.values())
                .filter(known -> known.name().equals(failure.getReason()))
                .findFirst()
                .orElse(ErrorCode.UNKNOWN_SERVER_ERROR);
        return new Refusal(code, failure.getMessage());
    }
}
