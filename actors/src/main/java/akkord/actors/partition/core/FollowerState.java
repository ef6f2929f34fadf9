package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEffect.AdvanceLogStart;
import akkord.actors.partition.core.ReplicaEffect.Follow;
import akkord.actors.partition.core.ReplicaEffect.RestartAt;
import akkord.actors.partition.core.ReplicaEffect.StopFollowing;
import akkord.actors.partition.core.ReplicaEffect.TruncateTo;
import akkord.actors.partition.core.ReplicaEvent.Diverged;
import akkord.actors.partition.core.ReplicaEvent.OutOfRange;
import akkord.actors.partition.core.ReplicaEvent.Replicated;
import akkord.protocol.config.Durability;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionView.Role;
import akkord.protocol.time.Backoff;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A follower's fetch loop: one fetch at a time, from its own log end offset. Responses to outdated fetches are ignored.
 * The log is truncated to a prefix of the leader's before anything is appended.
 */
final class FollowerState {

    private final int nodeId;
    private final ReplicaTimes times;
    private final ReplicationRules rules;

    private @Nullable FetchPosition awaited;
    private boolean cutting;

    /**
     * The log start offset is being advanced. The next fetch waits for that, because it reports the new offset to the
     * leader.
     */
    private boolean advancing;

    private boolean canWrite = true;

    /** The log may be left from an earlier time as a replica. It is emptied before the next fetch. */
    private boolean obsolete;

    private long notBeforeMillis = Long.MIN_VALUE;
    private int failures;

    FollowerState(int nodeId, ReplicaTimes times, ReplicationRules rules) {
        this.nodeId = nodeId;
        this.times = times;
        this.rules = rules;
    }

    boolean awaits(FetchPosition position) {
        return rules.isAnswerTo(awaited, position);
    }

    boolean isCutting() {
        return cutting;
    }

    /** The log was opened or removed, so pending operations no longer apply. */
    void reset() {
        awaited = null;
        cutting = false;
        advancing = false;
        failures = 0;
        notBeforeMillis = Long.MIN_VALUE;
    }

    /** Resets the backoff after an assignment, since the leader may have changed. */
    void assigned() {
        failures = 0;
        notBeforeMillis = Long.MIN_VALUE;
    }

    /** A log that the controller relies on is kept: it has been elected, or has been in sync. */
    void checkLog(boolean mayBeObsolete, ReplicaState state) {
        obsolete = (obsolete || mayBeObsolete) && !state.image().reliesOn(nodeId);
    }

    /**
     * Starts the next fetch or stops fetching. Does nothing if the right fetch is already pending.
     *
     * @param mayFollow false to stop fetching regardless of the assignment
     * @param compaction the progress of this replica's log
     */
    void follow(
            ReplicaState state,
            boolean mayFollow,
            Durability durability,
            CompactionProgress compaction,
            long nowMillis,
            List<ReplicaEffect> effects) {
        if (!mayFollow || !follows(state)) {
            stop(effects);
            return;
        }
        if (cutting || advancing || nowMillis < notBeforeMillis) return;
        if (obsolete && state.logEndOffset() > 0) {
            stop(effects);
            cutting = true;
            effects.add(new RestartAt(0, "the replica is being added, and its compacted log may be older than that"));
            return;
        }
        obsolete = false;
        if (!rules.mayFetchFrom(state.logEndOffset(), state, durability)) return;
        long start = canWrite ? state.logStartOffset() : FetchPosition.CANNOT_WRITE;
        FetchPosition position = new FetchPosition(
                state.leader(), state.leaderEpoch(), state.logEndOffset(), state.lastEpoch(), start, compaction);
        if (position.equals(awaited)) return;
        awaited = position;
        effects.add(new Follow(position));
    }

    /**
     * A removed replica stops fetching: its log will be deleted, and old fetches must not count if it is added again.
     */
    private boolean follows(ReplicaState state) {
        return state.role() == Role.FOLLOWER
                && state.image().hasLeader()
                && state.leader() != nodeId
                && state.image().replicas().contains(nodeId);
    }

    private void stop(List<ReplicaEffect> effects) {
        if (awaited == null) return;
        awaited = null;
        effects.add(new StopFollowing());
    }

    /** Returns the state after the response to the pending fetch. */
    ReplicaState replicated(Replicated replicated, ReplicaState state, List<ReplicaEffect> effects) {
        awaited = null;
        failures = 0;
        ReplicaState longer = state.withLogEnd(replicated.logEndOffset(), replicated.lastEpoch());
        long start = Math.min(replicated.leaderLogStartOffset(), longer.logEndOffset());
        if (start > longer.logStartOffset()) {
            advancing = true;
            effects.add(new AdvanceLogStart(start));
        }
        long watermark =
                rules.watermarkOfFollower(longer.highWatermark(), replicated.highWatermark(), longer.logEndOffset());
        return longer.withHighWatermark(watermark);
    }

    void diverged(Diverged diverged, ReplicaState state, List<ReplicaEffect> effects) {
        if (!awaits(diverged.position())) return;
        awaited = null;
        cutting = true;
        long offset = Math.min(rules.truncationOffset(diverged, state), state.logEndOffset());
        String why = "the leader's epoch " + diverged.leaders().leaderEpoch() + " ends at "
                + diverged.leaders().endOffset() + ", this log's last epoch is " + state.lastEpoch();
        effects.add(new TruncateTo(offset, why));
    }

    void outOfRange(OutOfRange outOfRange, List<ReplicaEffect> effects) {
        if (!awaits(outOfRange.position())) return;
        awaited = null;
        cutting = true;
        long start = outOfRange.leaderLogStartOffset();
        effects.add(new RestartAt(start, "the leader's log begins at " + start));
    }

    /**
     * Backs off exponentially. The first pauses are short, because a new leader may just not know of its election yet.
     */
    void failed(FetchPosition position, long nowMillis) {
        if (!awaits(position)) return;
        awaited = null;
        Backoff backoff = new Backoff(times.followRetryMillisMin(), times.followRetryMillisMax());
        notBeforeMillis = nowMillis + backoff.afterFailures(++failures);
    }

    /**
     * A follower that cannot write still fetches, since the leader's deletions may free space. Its fetches tell the
     * leader not to rely on it.
     */
    void canWrite(boolean now) {
        canWrite = now;
    }

    void logStartMoved() {
        advancing = false;
    }

    void cut() {
        advancing = false;
        cutting = false;
    }

    /** When a failed fetch may be retried. */
    long wakeAtMillis(long nowMillis) {
        return awaited == null && notBeforeMillis > nowMillis ? notBeforeMillis : Long.MAX_VALUE;
    }
}
