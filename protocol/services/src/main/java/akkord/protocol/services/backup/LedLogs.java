package akkord.protocol.services.backup;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ListLogEndsResponse;
import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.TierStatus;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The logs that this node leads, as a backup reads them. */
final class LedLogs {

    private final BackupContext context;
    private final BackupHolds holds;
    private final Executor readers;
    private final int readBytesMax;

    LedLogs(ActorSystem<?> system, BackupContext context) {
        this.context = context;
        this.holds = BackupHolds.of(system);
        this.readers = system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.query-dispatcher"));
        this.readBytesMax = Math.toIntExact(system.settings().config().getBytes("akkord.backup.read-bytes-max"));
    }

    ListLogEndsResponse ends() {
        ListLogEndsResponse.Builder response = ListLogEndsResponse.newBuilder();
        for (LocalPartition partition : context.partitions().all()) {
            PartitionView view = partition.view();
            // a new leader's high watermark may still lie below what consumers have read
            if (view.role() != PartitionView.Role.LEADER || !view.knowsCommittedEnd()) continue;
            if (!partition.lease().confirms(view)) continue;
            if (view.log() != null && TierStatus.LOADING.equals(view.log().tiers())) continue;
            response.addLogsBuilder()
                    .setTopicId(view.topicId().toString())
                    .setPartition(view.partition().partition())
                    .setLeaderEpoch(view.leaderEpoch())
                    .setStartOffset(view.logStartOffset())
                    .setHighWatermark(view.highWatermark())
                    .setBytes(view.log() == null ? 0 : view.log().sizeBytes(view.logStartOffset(), Long.MAX_VALUE));
        }
        return response.build();
    }

    CompletionStage<ReadBatchesResponse> read(ReadBatchesRequest wanted) {
        return CompletableFuture.supplyAsync(() -> readNow(wanted), readers).thenCompose(response -> response);
    }

    private CompletionStage<ReadBatchesResponse> readNow(ReadBatchesRequest wanted) {
        TopicImage topic = topic(wanted.getTopicId());
        TopicPartition name = new TopicPartition(topic.name(), wanted.getPartition());
        LocalPartition partition = context.leaders().partition(name);
        if (context.isCompacted().test(topic) && !holds.holdsCompaction(wanted.getBackupId()))
            throw new RefusedException(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "node " + context.nodeId() + " may have compacted or trimmed " + name
                            + " since the backup began: take the backup again");
        PartitionView view = partition.view();
        LogReader log = view.log();
        if (log == null || !view.topicId().equals(topic.id()) || view.highWatermark() < wanted.getBelow())
            throw new RefusedException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    name + " is not committed up to offset " + wanted.getBelow() + " now");
        return LogAnswer.whenReady(partition, () -> batches(log, wanted), readers)
                .thenApply(answer -> {
                    ReadBatchesResponse.Builder response =
                            ReadBatchesResponse.newBuilder().setStartOffset(log.logStartOffset());
                    if (wanted.getOffset() >= response.getStartOffset()) response.mergeFrom(answer.orRefuse(name));
                    return response.build();
                });
    }

    TopicImage topic(String id) {
        try {
            return context.metadata()
                    .image()
                    .topic(TopicId.parse(id))
                    .orElseThrow(() ->
                            new RefusedException(ErrorCode.UNKNOWN_TOPIC_ID, "there is no topic with the id " + id));
        } catch (IllegalArgumentException malformed) {
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "topic_id is not the id of a topic");
        }
    }

    /** Reads and validates batches, so that the replica learns of corruption and no backup contains any. */
    private ReadBatchesResponse batches(LogReader log, ReadBatchesRequest wanted) throws IOException {
        try (LogSlice slice = log.read(wanted.getOffset(), wanted.getBelow(), readBytesMax, true)) {
            if (wanted.getBytesMax() > 0 && slice.length() > Math.max(wanted.getBytesMax(), readBytesMax))
                return ReadBatchesResponse.newBuilder().setTooLarge(true).build();
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            for (int at = 0; at < slice.length(); at += RecordBatch.sizeInBytes(bytes, at)) {
                BatchFault fault = BatchCheck.fault(bytes, at, slice.length());
                if (fault != null) throw slice.damaged(at, fault.sentence());
            }
            return ReadBatchesResponse.newBuilder()
                    .setBatches(UnsafeByteOperations.unsafeWrap(bytes.array()))
                    .build();
        }
    }
}
