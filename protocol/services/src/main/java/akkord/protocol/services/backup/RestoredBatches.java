package akkord.protocol.services.backup;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import akkord.protocol.grpc.v1.RestoreResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One call of {@code Backups/RestoreBatches}: joins its parts, and appends the batches at their offsets. */
final class RestoredBatches {

    private static final Duration PART_WITHIN = Duration.ofSeconds(30);
    private static final Duration COMMIT_WITHIN = Duration.ofSeconds(30);

    private final BackupContext context;
    private final LedLogs logs;
    private final ActorSystem<?> system;
    private final MemoryAccount memory;
    private RestoreBatchesRequest request = RestoreBatchesRequest.getDefaultInstance();
    private @Nullable ByteBuffer batches;

    RestoredBatches(BackupContext context, LedLogs logs, ActorSystem<?> system) {
        this.system = system;
        this.context = context;
        this.logs = logs;
        this.memory = NodeMemory.of(system).open(Pool.IN_FLIGHT);
    }

    CompletionStage<RestoreResponse> append(Source<RestoreBatchesRequest, NotUsed> parts) {
        return parts.idleTimeout(PART_WITHIN)
                .runWith(Sink.foreach(this::add), system)
                .thenCompose(done -> appendAll())
                .whenComplete((response, failure) -> memory.close());
    }

    private void add(RestoreBatchesRequest part) {
        ByteBuffer all = batches == null ? begin(part) : batches;
        if (part.getBatches().size() > all.remaining()) throw wrongSize();
        part.getBatches().copyTo(all);
    }

    private ByteBuffer begin(RestoreBatchesRequest first) {
        if (first.getBytes() < 0 || first.getBytes() > context.requestBytesMax())
            throw new RefusedException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a batch of " + first.getBytes() + " bytes is larger than socket.request.max.bytes");
        // The first part is counted already, so waiting for more memory could deadlock with other calls.
        if (!memory.tryReserve(first.getBytes())) throw MemoryAccount.refusal();
        request = first.toBuilder().clearBatches().build();
        batches = ByteBuffer.allocate(first.getBytes());
        return batches;
    }

    private CompletionStage<RestoreResponse> appendAll() {
        ByteBuffer all = batches;
        if (all == null || all.hasRemaining()) throw wrongSize();
        check(all.flip());
        TopicImage topic = restoredTopic();
        if (topic.isReadOnly())
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION, "topic " + topic.name() + " is mirrored, and takes no other records");
        TopicPartition name = new TopicPartition(topic.name(), request.getPartition());
        NodeImage leader = request.getOnlyHere() ? null : context.leaders().elsewhere(name);
        if (leader != null) return forward(leader, UnsafeByteOperations.unsafeWrap(all));
        LocalPartition partition = context.leaders().partition(name);
        PartitionView view = partition.view();
        if (!view.topicId().equals(topic.id()) || !partition.lease().confirms(view))
            throw new RefusedException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "this node does not lead " + name + " now");
        skipAppended(all, name, view.logEndOffset());
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        partition
                .actor()
                .tell(new PartitionCommand.AppendCopied(
                        BatchBytes.of(all),
                        view.leaderEpoch(),
                        view.logEndOffset(),
                        request.getStartOffset(),
                        request.getEndOffset(),
                        SteadyTime.millis() + COMMIT_WITHIN.toMillis(),
                        result::complete));
        return result.thenApply(RestoredBatches::response);
    }

    private CompletionStage<RestoreResponse> forward(NodeImage leader, ByteString all) {
        List<RestoreBatchesRequest> parts = BatchParts.of(
                request.toBuilder().setOnlyHere(true).setBatches(all).build());
        return context.peers()
                .of(leader)
                .restoreBatches(Source.from(parts))
                .completionTimeout(COMMIT_WITHIN.plusSeconds(5))
                .runWith(Sink.head(), system)
                .exceptionally(failure -> {
                    if (Stages.cause(failure) instanceof StatusRuntimeException refused) throw refused;
                    throw new RefusedException(
                            ErrorCode.LEADER_NOT_AVAILABLE, "node " + leader.id() + " does not answer");
                });
    }

    /** This node may learn of a new topic after its caller. */
    private TopicImage restoredTopic() {
        try {
            return logs.topic(request.getTopicId());
        } catch (RefusedException refused) {
            if (refused.refusal().code() != ErrorCode.UNKNOWN_TOPIC_ID) throw refused;
            throw new RefusedException(
                    ErrorCode.LEADER_NOT_AVAILABLE, refused.refusal().message());
        }
    }

    private void check(ByteBuffer all) {
        String fault = CopiedBatches.fault(all, request.getLogEndOffset());
        for (int at = 0; fault == null && at < all.limit(); at += RecordBatch.sizeInBytes(all, at))
            if (!request.getMirrored() && (RecordBatch.isTransactional(all, at) || RecordBatch.isControl(all, at)))
                fault = "a restore takes no batches of transactions";
        if (fault != null) throw new RefusedException(ErrorCode.INVALID_REQUEST, fault);
    }

    private void skipAppended(ByteBuffer all, TopicPartition name, long logEndOffset) {
        long highest = request.getRetry() ? request.getEndOffset() : request.getLogEndOffset();
        if (logEndOffset < request.getLogEndOffset() || logEndOffset > highest)
            throw new RefusedException(
                    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    name + " ends at offset " + logEndOffset + " instead of " + request.getLogEndOffset()
                            + ". If another client writes to it, stop its producers");
        while (all.hasRemaining() && RecordBatch.lastOffset(all, all.position()) < logEndOffset)
            all.position(all.position() + RecordBatch.sizeInBytes(all, all.position()));
    }

    private static RestoreResponse response(AppendResult result) {
        if (!(result instanceof AppendResult.NotAppended refused)) return RestoreResponse.getDefaultInstance();
        // An earlier attempt has reached the log between the look at its end and this append.
        if (refused.why().code() == ErrorCode.OFFSET_OUT_OF_RANGE)
            throw new RefusedException(
                    ErrorCode.OFFSET_NOT_AVAILABLE, refused.why().message());
        throw new RefusedException(refused.why());
    }

    private RefusedException wrongSize() {
        return new RefusedException(
                ErrorCode.INVALID_REQUEST, "the parts do not add up to " + request.getBytes() + " bytes");
    }
}
