package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEffect.ReportReturn;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionView.Role;
import java.util.List;

/**
 * The state of a replica whose log was closed and reopened within one process. The log may have lost records that the
 * other replicas and the controller rely on. So the replica neither leads nor follows until the controller has recorded
 * the reopening, and never leads again in an earlier leader epoch.
 */
final class ReopenedReplica {

    private static final int NOWHERE = -1;
    private static final int NEVER = Integer.MAX_VALUE;

    private final int nodeId;
    private final long retryMillis;
    private final ReplicationRules rules;

    private boolean openedBefore;
    private boolean pending;
    private boolean losses;
    private int epochBefore = NOWHERE;
    private boolean awaitsAnswer;
    private long notBeforeMillis = Long.MIN_VALUE;

    /** The partition epoch of the controller's answer, from which on the replica takes part again. */
    private int answeredEpoch = NEVER;

    ReopenedReplica(int nodeId, ReplicaTimes times, ReplicationRules rules) {
        this.nodeId = nodeId;
        this.retryMillis = times.isrRetryMillis();
        this.rules = rules;
    }

    /**
     * @param before the replica's state when its log was closed
     * @param counted the offset up to which it had counted records as written
     */
    void opened(ReplicaState before, ReplicaEvent.LogOpened log, long counted) {
        boolean again = openedBefore && !rules.mayLeadOnWhenReopened();
        openedBefore = true;
        if (!again) return;
        // An earlier loss still counts if the controller has not confirmed it.
        losses = log.logEndOffset() < counted || (pending && losses);
        await(Math.max(epochBefore, before.leaderEpoch()));
    }

    /**
     * The log has records of a later epoch than the controller knows, as after its journal was restored from a copy. Followers would
     * refuse records of a lower epoch behind them, so the replica asks for an epoch above the log's.
     */
    void logIsAhead(int lastEpoch) {
        if (lastEpoch <= epochBefore) return;
        losses &= pending;
        await(lastEpoch);
    }

    private void await(int epoch) {
        pending = true;
        epochBefore = epoch;
        awaitsAnswer = false;
        answeredEpoch = NEVER;
        notBeforeMillis = Long.MIN_VALUE;
    }

    /** False until the controller has recorded the reopening. */
    boolean takesPart() {
        return !pending;
    }

    void report(ReplicaState state, long nowMillis, List<ReplicaEffect> effects) {
        if (!pending || awaitsAnswer || nowMillis < notBeforeMillis || state.role() == Role.OFFLINE) return;
        awaitsAnswer = true;
        effects.add(new ReportReturn(Math.max(epochBefore, state.leaderEpoch()), losses));
    }

    /**
     * Whether {@code answer} lets the replica take part again, once the metadata has caught up with it. A response that
     * is older than the known state, or that keeps this replica leading in its old epoch, comes from a deposed
     * controller.
     */
    boolean isEndedBy(PartitionImage answer, ReplicaState state) {
        boolean leadsOn = answer.leader() == nodeId && answer.leaderEpoch() <= epochBefore;
        if (leadsOn || answer.partitionEpoch() < state.partitionEpoch()) return false;
        answeredEpoch = answer.partitionEpoch();
        return true;
    }

    boolean metadataShowAnswer(ReplicaState state) {
        return !rules.returnsOnlyAsTheMetadataSay() || state.partitionEpoch() >= answeredEpoch;
    }

    /** The metadata has reached {@code image}. */
    void metadataShow(PartitionImage image) {
        if (image.partitionEpoch() < answeredEpoch) return;
        pending = false;
        answeredEpoch = NEVER;
    }

    void unanswered(long nowMillis) {
        awaitsAnswer = false;
        notBeforeMillis = nowMillis + retryMillis;
    }

    /** When the report may be retried. */
    long wakeAtMillis(long nowMillis) {
        return pending && !awaitsAnswer && notBeforeMillis > nowMillis ? notBeforeMillis : Long.MAX_VALUE;
    }
}
