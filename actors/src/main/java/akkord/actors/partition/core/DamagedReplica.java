package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEffect.ReportDamage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionView.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica whose log is corrupt. It asks the controller to remove it from the in-sync replicas, and is
 * copied again once another replica with all records leads. While no replica can replace it, it keeps its role, even as
 * leader, because it may have the only copy of some records.
 *
 * <p>It does not fetch while it waits for the response. A fetch could bring it back into the in-sync replicas, and the
 * response would then let it discard records that others rely on.
 */
public final class DamagedReplica {

    /** Used as the offset when the whole log is unusable. */
    public static final long EVERYWHERE = -1;

    /** The pause before an unchanged report is repeated, as a multiple of the retry interval of proposals. */
    private static final int PAUSES = 10;

    private final int nodeId;
    private final long pauseMillis;
    private final ReplicationRules rules;

    /** The latest known state of the partition, kept even while the log is closed; null if no damage is known. */
    private @Nullable PartitionImage known;

    private long offset;
    private int askedInEpoch;
    private boolean awaitsAnswer;
    private boolean dispensable;
    private long notBeforeMillis = Long.MIN_VALUE;

    /** The partition epoch of the last report. Within that epoch the report is repeated only after a pause. */
    private int askedAboutEpoch = -1;

    DamagedReplica(int nodeId, ReplicaTimes times, ReplicationRules rules) {
        this.nodeId = nodeId;
        this.pauseMillis = times.isrRetryMillis() * PAUSES;
        this.rules = rules;
    }

    void found(ReplicaEvent.DamageFound found) {
        if (known == null || offset != EVERYWHERE) offset = found.offset();
        known = known == null ? found.known() : latest(known, found.known());
    }

    /** Whether any damage is known. */
    public boolean isFound() {
        return known != null;
    }

    /**
     * Forgets damage in records that were deleted or truncated. The rest of the log may be the only copy of some
     * records.
     */
    private void forgetRemovedDamage(ReplicaState state) {
        boolean isGone = offset < state.logStartOffset() || offset >= state.logEndOffset();
        if (offset != EVERYWHERE && state.role() != Role.OFFLINE && isGone) known = null;
    }

    /** False while the replica waits for the controller's response or is about to be copied again. */
    boolean mayFollow() {
        return rules.mayFollowWhileItAsks() || !(awaitsAnswer || dispensable);
    }

    /** Whether the log may be discarded and copied again. */
    public boolean isDispensable() {
        return dispensable;
    }

    /** @param hasSuccessor whether this replica leads and an eligible leader replica is fetching from it */
    void report(ReplicaState state, boolean hasSuccessor, long nowMillis, List<ReplicaEffect> effects) {
        if (known == null || awaitsAnswer || dispensable) return;
        forgetRemovedDamage(state);
        if (known == null) return;
        PartitionImage image = latest(known, state.image());
        if (nowMillis < notBeforeMillis && image.partitionEpoch() <= askedAboutEpoch) return;
        if (image.replicas().size() < 2) return;
        if (state.role() != Role.OFFLINE && !canBeSpared(image, state, hasSuccessor)) return;
        awaitsAnswer = true;
        askedInEpoch = image.leaderEpoch();
        askedAboutEpoch = image.partitionEpoch();
        effects.add(new ReportDamage(askedInEpoch));
    }

    /**
     * Whether a replica that still serves can leave the in-sync replicas. A follower stays if another replica is out of
     * sync and too few would remain, since producers would have to wait for the copy. A leader leaves if another
     * in-sync replica can lead. The last in-sync replica leaves only if an eligible replica is fetching: the controller
     * cannot tell whether that replica can open its log.
     */
    private boolean canBeSpared(PartitionImage image, ReplicaState state, boolean hasSuccessor) {
        List<Integer> inSync = image.inSyncReplicas();
        if (!inSync.contains(nodeId)) return true;
        if (inSync.size() < 2) return hasSuccessor;
        return state.leads() || inSync.size() == image.replicas().size() || inSync.size() > state.leastInSync();
    }

    /** @param decided the latest known state of the partition, including the response; null if there was no response */
    void answered(@Nullable PartitionImage decided, ReplicaState state, long nowMillis) {
        if (!awaitsAnswer) return;
        awaitsAnswer = false;
        notBeforeMillis = nowMillis + pauseMillis;
        forgetRemovedDamage(state);
        if (decided == null || known == null) return;
        known = latest(known, decided);
        dispensable = rules.mayBeCopiedAnew(decided, nodeId, askedInEpoch);
    }

    /** When the next report may be due. */
    long wakeAtMillis(long nowMillis) {
        boolean waits = known != null && !awaitsAnswer && !dispensable && notBeforeMillis > nowMillis;
        return waits ? notBeforeMillis : Long.MAX_VALUE;
    }

    private static PartitionImage latest(PartitionImage one, PartitionImage other) {
        return other.partitionEpoch() > one.partitionEpoch() ? other : one;
    }
}
