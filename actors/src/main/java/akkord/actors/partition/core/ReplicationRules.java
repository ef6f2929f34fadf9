package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEvent.Diverged;
import akkord.protocol.config.Durability;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.FetchPosition;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rules on which replication's guarantees depend, one per method. Tests override one at a time to show that it is
 * needed.
 */
class ReplicationRules {

    static final ReplicationRules KAFKA = new ReplicationRules();

    /** A new leader keeps its high watermark, because the records above it may be on no other replica. */
    long watermarkOfNewLeader(ReplicaState state) {
        return state.highWatermark();
    }

    /** Followers' progress is unknown in a new epoch, because their logs may still have to be truncated (KIP-101). */
    FollowerProgress progressInNewEpoch(FollowerProgress inFormerEpoch, long nowMillis) {
        return FollowerProgress.unknown(inFormerEpoch.nodeEpoch(), nowMillis);
    }

    /**
     * The replicas that must have a record before it is committed: the recorded in-sync replicas, and those in
     * proposals that the controller may have accepted (KIP-497).
     */
    Set<Integer> mustHold(Collection<Integer> recorded, Collection<Integer> perhapsRecorded) {
        Set<Integer> all = new TreeSet<>(recorded);
        all.addAll(perhapsRecorded);
        return all;
    }

    /**
     * Nothing is committed below {@code min.insync.replicas}, so replicas that leave then have all committed records
     * (KIP-966).
     */
    boolean mayCommit(ReplicaState leader) {
        return !leader.isUnderMinInsync();
    }

    /** The high watermark never decreases, because consumers have read up to {@code before}. */
    long watermark(long before, long onAllInSync) {
        return Math.max(before, onAllInSync);
    }

    /**
     * Whether a follower has every record that may be committed. A new leader's high watermark may be too low, but all
     * records committed by earlier leaders are below its epoch's start offset.
     */
    boolean mayJoin(long followerEnd, long highWatermark, long epochStartOffset) {
        return followerEnd >= highWatermark && followerEnd >= epochStartOffset;
    }

    /**
     * Whether an accepted proposal may be applied before it arrives with the metadata. The controller chooses the
     * eligible leader replicas by the leader's {@code min.insync.replicas}. If that was lowered since the proposal, the
     * leader could commit records that those replicas lack.
     */
    boolean mayTakeAnswer(int minInsyncProposedWith, ReplicaState leader) {
        return minInsyncProposedWith == leader.minInsyncReplicas();
    }

    /**
     * Whether a reopened replica waits until the metadata contains the controller's response; see {@link
     * #mayTakeAnswer}.
     */
    boolean returnsOnlyAsTheMetadataSay() {
        return true;
    }

    /** A reopened log may have lost records, so its replica must report to the controller before it leads. */
    boolean mayLeadOnWhenReopened() {
        return false;
    }

    /**
     * Whether a replica's log may be discarded and copied again: another in-sync replica leads, and a new leader epoch
     * has fenced this replica's earlier requests.
     *
     * @param decided the controller's latest decision
     * @param askedInEpoch the latest leader epoch that the replica knew when it last followed or led
     */
    boolean mayBeCopiedAnew(PartitionImage decided, int node, int askedInEpoch) {
        return decided.hasLeader()
                && decided.leader() != node
                && decided.leaderEpoch() > askedInEpoch
                && decided.replicas().contains(node)
                && decided.inSyncReplicas().contains(decided.leader())
                && !decided.inSyncReplicas().contains(node)
                && !decided.eligibleLeaderReplicas().contains(node);
    }

    /**
     * A damaged replica must not fetch, and so rejoin the in-sync replicas, while it asks whether its log may be
     * discarded.
     */
    boolean mayFollowWhileItAsks() {
        return false;
    }

    /** Tombstones and markers are removed by what the replicas have reported: to be in sync does not mean to be compacted. */
    CompactionProgress compactedByAll(CompactionProgress reported, ReplicaState leader) {
        return reported;
    }

    /**
     * Whether the node may have been removed from the replicas and added again between two decisions, so that its log is left from
     * before. The others have not waited for that log when they removed tombstones. Removing a replica begins a new leader epoch.
     *
     * @param before the previous decision that this process knows; its epochs are -1 if there is none
     */
    boolean mayHaveBeenRemoved(PartitionImage before, PartitionImage decided, int node) {
        if (!decided.addingReplicas().contains(node) || decided.reliesOn(node)) return false;
        if (!before.replicas().contains(node)) return true;
        return decided.leaderEpoch() != before.leaderEpoch() && decided.partitionEpoch() > before.partitionEpoch() + 1;
    }

    /** Only fetches in the current leader epoch count as progress. */
    boolean isOfEpoch(int leaderEpoch, ReplicaState state) {
        return leaderEpoch == state.leaderEpoch();
    }

    /** A fetch response is valid only for the log position and leader epoch of its request. */
    boolean isAnswerTo(@Nullable FetchPosition awaited, FetchPosition position) {
        return position.equals(awaited);
    }

    /**
     * With acks=all, only committed records are acknowledged.
     *
     * @param ownEnd the leader's log end offset
     */
    long acknowledgedBelow(long highWatermark, long ownEnd) {
        return highWatermark;
    }

    /** A fetch confirms all records below its offset, so with disk durability the follower flushes them first. */
    boolean mayFetchFrom(long offset, ReplicaState state, Durability durability) {
        return durability == Durability.PAGE_CACHE || state.flushedOffset() >= offset;
    }

    /** A follower's high watermark is the leader's as far as its log reaches. */
    long watermarkOfFollower(long before, long leaders, long logEnd) {
        return Math.max(before, Math.min(leaders, logEnd));
    }

    /**
     * The offset to which a follower truncates: the end of the largest epoch that both logs share. If the follower
     * lacks the leader's epoch, it is the end of its next smaller epoch, and the two compare again from there.
     */
    long truncationOffset(Diverged diverged, ReplicaState follower) {
        int ownEpoch = diverged.own().leaderEpoch();
        if (ownEpoch < 0) return follower.logStartOffset();
        long ownEnd = diverged.own().endOffset();
        boolean shared = ownEpoch == diverged.leaders().leaderEpoch();
        return shared ? Math.min(ownEnd, diverged.leaders().endOffset()) : ownEnd;
    }
}
