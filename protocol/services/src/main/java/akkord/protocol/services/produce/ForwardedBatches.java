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

/** The part of a client's request for one partition that another node leads. Any thread. */
final class ForwardedBatches {

    private static final long UNKNOWN = -1;

    private final ProduceRequest request;
    private final ProducePlan plan;
    private final TopicPartition partition;
    private final int partBytesMax;
    private final CompletableFuture<AppendResult> answer = new CompletableFuture<>();
    private volatile long number;

    /** @param partBytesMax how much of it one message may carry */
    ForwardedBatches(ProduceRequest request, ProducePlan plan, int partition, int partBytesMax) {
        this.request = request;
        this.plan = plan;
        this.partition = new TopicPartition(request.getTopic(), partition);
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
        ByteBuffer batches = plan.batchesOf(partition.partition());
        List<BatchesPart> parts = new ArrayList<>();
        for (int at = 0; at < batches.limit(); at += partBytesMax) {
            BatchesPart.Builder part = BatchesPart.newBuilder().setNumber(number);
            if (at == 0)
                part.setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setAcks(request.getAcks())
                        .setTimeoutMs(request.getTimeoutMs())
                        .setSize(batches.limit())
                        .setTransactionalId(request.getTransaction().getTransactionalId());
            ByteBuffer bytes = batches.slice(at, Math.min(partBytesMax, batches.limit() - at));
            parts.add(part.setBatches(UnsafeByteOperations.unsafeWrap(bytes)).build());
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
        if (request.hasTransaction()) {
            answer.complete(new NotAppended(new Refusal(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the node that leads partition " + partition + " is of a release without transactions")));
            return;
        }
        ProduceRequest.Builder part = ProduceRequest.newBuilder()
                .setTopic(request.getTopic())
                .setPartition(partition.partition())
                .setAcks(request.getAcks())
                .setCompression(request.getCompression())
                .setTimeoutMs(request.getTimeoutMs())
                .setOnlyHere(true);
        int first = -1;
        for (int i = 0; i < plan.partitionOf().length; i++) {
            if (plan.partitionOf()[i] != partition.partition()) continue;
            if (first < 0) first = i;
            part.addRecords(request.getRecords(i).toBuilder().setTimestampMs(plan.timestampMillis()[i]));
        }
        long firstTimestamp = plan.timestampMillis()[first];
        stream.send(part.build()).whenComplete((response, lost) -> {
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
