package akkord.actors.partition.core;

import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.Reply;
import java.util.List;

/** An action caused by a {@link ReplicaEvent}. Effects run in order, after the new state is published. */
public sealed interface ReplicaEffect {

    record Answer(Reply<AppendResult> replyTo, AppendResult result) implements ReplicaEffect {}

    record AnswerDeletion(Reply<DeleteRecordsResult> replyTo, DeleteRecordsResult result) implements ReplicaEffect {}

    /** Force the log to the disk up to here; {@link ReplicaEvent.Flushed} when it is. Never two at a time. */
    record Flush(long upToOffset) implements ReplicaEffect {}

    /** More can be read. */
    record HighWatermarkMoved(long from, long to) implements ReplicaEffect {}

    /** The role or the leader epoch has changed, so waiting requests must be checked again. */
    record LeadershipChanged() implements ReplicaEffect {}

    /**
     * Fetch once from this position, replacing any pending fetch. The result is {@link ReplicaEvent.Replicated}, {@link
     * ReplicaEvent.Diverged}, {@link ReplicaEvent.OutOfRange} or {@link ReplicaEvent.FollowFailed}.
     */
    record Follow(FetchPosition position) implements ReplicaEffect {}

    /** Stop fetching, and discard the pending fetch. */
    record StopFollowing() implements ReplicaEffect {}

    /** Truncate the log from the batch that contains {@code offset}; then {@link ReplicaEvent.LogCut}. */
    record TruncateTo(long offset, String why) implements ReplicaEffect {}

    /** Empty the log; the next record gets {@code offset}; then {@link ReplicaEvent.LogCut}. */
    record RestartAt(long offset, String why) implements ReplicaEffect {}

    /** Advance the log start offset to the leader's; then {@link ReplicaEvent.LogStartMoved}. */
    record AdvanceLogStart(long offset) implements ReplicaEffect {}

    /**
     * Report to the controller that the log was reopened; then {@link ReplicaEvent.ReturnAnswered}.
     *
     * @param leaderEpoch the latest known leader epoch
     * @param losses whether the log has lost records that counted as stored
     */
    record ReportReturn(int leaderEpoch, boolean losses) implements ReplicaEffect {}

    /**
     * Ask the controller to remove this damaged replica from the in-sync replicas; always followed by {@link
     * ReplicaEvent.DamageAnswered}.
     *
     * @param leaderEpoch the latest known leader epoch
     */
    record ReportDamage(int leaderEpoch) implements ReplicaEffect {}

    /**
     * Propose new in-sync replicas to the controller. Acceptance arrives as {@link ReplicaEvent.Assigned}, refusal as
     * {@link ReplicaEvent.IsrRefused}, and a missing response as {@link ReplicaEvent.IsrUnanswered}.
     *
     * @param minInsyncReplicas the value in effect on the leader; see {@link ReplicaCore#mayTakeAnswer}
     */
    record ProposeIsr(int leaderEpoch, int partitionEpoch, List<InSyncMember> inSyncReplicas, int minInsyncReplicas)
            implements ReplicaEffect {}
}
