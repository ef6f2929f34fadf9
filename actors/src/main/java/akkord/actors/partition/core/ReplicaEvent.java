package akkord.actors.partition.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input of {@link ReplicaCore}. */
public sealed interface ReplicaEvent {

    /**
     * The log is open and recovered.
     *
     * @param flushedOffset known to be on the disk up to here
     * @param lastEpoch leader epoch of the last record, -1 if there is none
     * @param highWatermark as last kept ({@link ReplicaState#highWatermarkToKeep}); a lower one than it was is safe
     */
    record LogOpened(long logStartOffset, long logEndOffset, long flushedOffset, int lastEpoch, long highWatermark)
            implements ReplicaEvent {}

    /** A new decision of the controller, or a change of the topic's settings. */
    record Assigned(PartitionImage image, int minInsyncReplicas) implements ReplicaEvent {}

    /** The leader has written these appends, in offset order, to the page cache. */
    record Wrote(List<WrittenAppend> appends, long logEndOffset) implements ReplicaEvent {}

    /**
     * A producer has retried batches that are already in the log at the offsets of {@code append}. The retry is
     * answered like the original.
     */
    record Repeated(WrittenAppend append) implements ReplicaEvent {}

    /** All below {@code offset} is on the disk. */
    record Flushed(long offset) implements ReplicaEvent {}

    /** Records below {@code logStartOffset} are gone, by retention or by request. */
    record LogStartMoved(long logStartOffset) implements ReplicaEvent {}

    /**
     * Like {@link LogStartMoved}, for a request that is answered when every active follower has deleted the records
     * too.
     *
     * @param upToOffset the offset in the request
     */
    record RecordsDeleted(long logStartOffset, long upToOffset, long deadlineMillis, Reply<DeleteRecordsResult> replyTo)
            implements ReplicaEvent {}

    /** The compaction progress of this replica's log has changed. */
    record Compacted(CompactionProgress progress) implements ReplicaEvent {}

    /** A deadline may have passed. */
    record TimePassed() implements ReplicaEvent {}

    /** See {@link akkord.protocol.partition.PartitionCommand.CutOff}. */
    record CutOff(boolean cutOff) implements ReplicaEvent {}

    /** The replica serves no more, until its log is opened again. */
    record StoppedServing(Refusal why) implements ReplicaEvent {}

    /** To a leader: see {@link akkord.protocol.partition.PartitionCommand.FollowerFetched}. */
    record FollowerFetched(
            int node,
            long nodeEpoch,
            int leaderEpoch,
            long fetchOffset,
            long logStartOffset,
            CompactionProgress compaction)
            implements ReplicaEvent {

        /** For a log that is not compacted. */
        public FollowerFetched(int node, long nodeEpoch, int leaderEpoch, long fetchOffset, long logStartOffset) {
            this(node, nodeEpoch, leaderEpoch, fetchOffset, logStartOffset, CompactionProgress.NONE);
        }
    }

    /** The controller has refused a {@link ReplicaEffect.ProposeIsr}. Acceptance arrives as {@link Assigned}. */
    record IsrRefused(int partitionEpoch, ErrorCode why) implements ReplicaEvent {}

    /** A proposal got no response in time. It may have been accepted, or may still be. */
    record IsrUnanswered(int partitionEpoch) implements ReplicaEvent {}

    /**
     * The controller's response to {@link ReplicaEffect.ReportReturn}.
     *
     * @param image null after a refusal or without a response
     */
    record ReturnAnswered(@Nullable PartitionImage image) implements ReplicaEvent {}

    /**
     * The log is corrupt, and may or may not be usable. While the log is closed no {@link Assigned} arrives, so this
     * event must be repeated after each decision of the controller.
     *
     * @param known the controller's latest known decision
     * @param offset of the damaged batch; {@link DamagedReplica#EVERYWHERE} if the log is unusable
     */
    record DamageFound(PartitionImage known, long offset) implements ReplicaEvent {}

    /**
     * The controller's response to {@link ReplicaEffect.ReportDamage}. See {@link DamagedReplica#isDispensable} for the
     * result.
     *
     * @param decided the latest known decision; null after a refusal or without a response
     */
    record DamageAnswered(@Nullable PartitionImage decided) implements ReplicaEvent {}

    /**
     * A follower has written the response to its {@link ReplicaCore#awaits pending} fetch to the page cache. The
     * response may have been empty.
     *
     * @param lastEpoch leader epoch of the log's last record
     * @param highWatermark the leader's high watermark
     * @param compaction the progress of all replicas, as the leader knows it
     */
    record Replicated(
            FetchPosition position,
            long logEndOffset,
            int lastEpoch,
            long highWatermark,
            long leaderLogStartOffset,
            CompactionProgress compaction)
            implements ReplicaEvent {

        /** For a partition that is not compacted. */
        public Replicated(
                FetchPosition position,
                long logEndOffset,
                int lastEpoch,
                long highWatermark,
                long leaderLogStartOffset) {
            this(position, logEndOffset, lastEpoch, highWatermark, leaderLogStartOffset, CompactionProgress.NONE);
        }
    }

    /**
     * A follower's log is not a prefix of the leader's.
     *
     * @param leaders the leader's largest epoch that is not above the follower's last, and its end offset
     * @param own the same lookup for {@code leaders.leaderEpoch()} in the follower's log
     */
    record Diverged(FetchPosition position, EpochEnd leaders, EpochEnd own) implements ReplicaEvent {}

    /** The leader's log starts after this follower's log end, or has nothing in common with the follower's log. */
    record OutOfRange(FetchPosition position, long leaderLogStartOffset) implements ReplicaEvent {}

    /** The fetch from {@code position} was refused or got lost. */
    record FollowFailed(FetchPosition position) implements ReplicaEvent {}

    /** A {@link ReplicaEffect.TruncateTo} or {@link ReplicaEffect.RestartAt} has completed. */
    record LogCut(long logStartOffset, long logEndOffset, int lastEpoch) implements ReplicaEvent {}

    /** A write did not fit on the disk, or there is enough space again. */
    record SpaceChanged(boolean enough) implements ReplicaEvent {}
}
