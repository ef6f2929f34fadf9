package akkord.protocol.services.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of a client's request for one partition that another node leads. Any thread. */
final class ForwardedBatches {

    private static final long UNKNOWN = -1;

    private final BatchesPart head;
    private final ByteBuffer batches;
    private final TopicPartition partition;
    private final int partBytesMax;
    private final CompletableFuture<AppendResult> answer = new CompletableFuture<>();
    private volatile long number;

    /**
     * @param head the destination and terms, without number, size and batches
     * @param partBytesMax how much of it one message may carry
     */
    ForwardedBatches(BatchesPart head, ByteBuffer batches, int partBytesMax) {
        this.head = head;
        this.batches = batches.slice();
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

    private static Refusal refusal(Failure failure) {
        ErrorCode code = Arrays.stream(ErrorCode.values())
                .filter(known -> known.name().equals(failure.getReason()))
                .findFirst()
                .orElse(ErrorCode.UNKNOWN_SERVER_ERROR);
        return new Refusal(code, failure.getMessage());
    }
}
