package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEvent.FollowerFetched;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.domain.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A leader's state for one leader epoch: the followers' progress and the proposals of in-sync replicas. */
final class LeaderState {

    private final int nodeId;
    private final ReplicaTimes times;
    private final ReplicationRules rules;

    /** The log end offset when the epoch began. Records below it are from earlier epochs. */
    private final long epochStartOffset;

    private final Map<Integer, FollowerProgress> followers;
    private final UnsettledProposals proposals;

    private LeaderState(
            int nodeId,
            ReplicaTimes times,
            ReplicationRules rules,
            long epochStartOffset,
            Map<Integer, FollowerProgress> followers) {
        this.nodeId = nodeId;
        this.times = times;
        this.rules = rules;
        this.epochStartOffset = epochStartOffset;
        this.followers = followers;
        this.proposals = new UnsettledProposals(times.isrRetryMillis(), times.isrSettleMillis());
    }

    /** The state of a replica that has just become leader. */
    static LeaderState begin(
            int nodeId, ReplicaTimes times, ReplicationRules rules, ReplicaState state, long nowMillis) {
        return new LeaderState(nodeId, times, rules, state.logEndOffset(), new HashMap<>()).assigned(state, nowMillis);
    }

    /** The next epoch of the same leader. */
    LeaderState next(ReplicaState state, long nowMillis) {
        Map<Integer, FollowerProgress> anew = new HashMap<>();
        followers.forEach((node, former) -> anew.put(node, rules.progressInNewEpoch(former, nowMillis)));
        return new LeaderState(nodeId, times, rules, state.logEndOffset(), anew).assigned(state, nowMillis);
    }

    /** Applies a new decision of the controller within this leader epoch. */
    LeaderState assigned(ReplicaState state, long nowMillis) {
        proposals.settled();
        List<Integer> replicas = state.image().replicas();
        followers.keySet().retainAll(replicas);
        for (int node : replicas)
            if (node != nodeId) followers.computeIfAbsent(node, known -> FollowerProgress.unknown(-1, nowMillis));
        return this;
    }

    long epochStartOffset() {
        return epochStartOffset;
    }

    /** Returns false if the fetch is outdated. */
    boolean fetched(FollowerFetched fetch, ReplicaState state, long nowMillis) {
        if (!rules.isOfEpoch(fetch.leaderEpoch(), state) || fetch.fetchOffset() > state.logEndOffset()) return false;
        FollowerProgress before = followers.get(fetch.node());
        if (before == null) return true;
        FollowerProgress after = before.fetched(fetch, state.logEndOffset(), nowMillis);
        followers.put(fetch.node(), after);
        return after != before;
    }

    void refused(ReplicaEvent.IsrRefused refused, ReplicaState state, long nowMillis) {
        if (refused.partitionEpoch() != state.partitionEpoch()) return;
        if (refused.why() == ErrorCode.INELIGIBLE_REPLICA) resetJoiningFollowers(state, nowMillis);
        proposals.refused(refused.why(), nowMillis);
    }

    /**
     * One of the joining replicas is ineligible, and would get the next proposal refused too. Resets the progress of
     * all of them; the live ones restore it with their next fetch.
     */
    private void resetJoiningFollowers(ReplicaState state, long nowMillis) {
        for (int node : proposals.perhapsRecorded())
            if (!state.inSyncReplicas().contains(node))
                followers.computeIfPresent(node, (same, gone) -> FollowerProgress.unknown(gone.nodeEpoch(), nowMillis));
    }

    void unanswered(ReplicaEvent.IsrUnanswered unanswered, ReplicaState state, long nowMillis) {
        if (unanswered.partitionEpoch() == state.partitionEpoch()) proposals.unanswered(nowMillis);
    }

    /**
     * Returns the high watermark: every replica that may be in sync has all records below it.
     *
     * @param ownEnd the end of the durable part of the leader's log
     */
    long committed(ReplicaState state, long ownEnd) {
        if (!rules.mayCommit(state)) return state.highWatermark();
        long onAll = ownEnd;
        for (int node : rules.mustHold(state.inSyncReplicas(), proposals.perhapsRecorded())) {
            if (node == nodeId) continue;
            FollowerProgress follower = followers.get(node);
            if (follower == null || !follower.isKnown()) return state.highWatermark();
            onAll = Math.min(onAll, follower.logEnd());
        }
        return rules.watermark(state.highWatermark(), onAll);
    }

    /**
     * The lowest log start offset of the replicas that are in sync or have fetched recently. Absent replicas and those
     * with a full disk delete the records when they return.
     */
    long lowWatermark(ReplicaState state, long nowMillis) {
        long low = state.logStartOffset();
        for (Map.Entry<Integer, FollowerProgress> entry : followers.entrySet()) {
            FollowerProgress follower = entry.getValue();
            if (isActive(follower, nowMillis) || state.inSyncReplicas().contains(entry.getKey()))
                low = Math.min(low, follower.logStart());
        }
        return low;
    }

    /**
     * Whether one of {@code nodes} has fetched recently in this epoch and can write, which shows that its log is open.
     */
    boolean isAnyFetching(List<Integer> nodes, long nowMillis) {
        return nodes.stream()
                .map(followers::get)
                .anyMatch(follower -> follower != null && isActive(follower, nowMillis));
    }

    private boolean isActive(FollowerProgress follower, long nowMillis) {
        return follower.isKnown() && follower.canWrite() && nowMillis - follower.fetchedMillis() < times.lagMillisMax();
    }

    /** Proposes new in-sync replicas if that is needed and no proposal is pending. */
    void propose(ReplicaState state, long nowMillis, List<ReplicaEffect> effects) {
        if (!proposals.mayPropose(nowMillis)) return;
        Set<Integer> wanted = wanted(state, nowMillis);
        boolean asRecorded = wanted.equals(new TreeSet<>(state.inSyncReplicas()));
        if (asRecorded && !proposals.needsSettling()) return;
        proposals.proposed(wanted);
        List<InSyncMember> members = new ArrayList<>();
        for (int node : state.image().replicas()) if (wanted.contains(node)) members.add(member(node, state));
        effects.add(new ReplicaEffect.ProposeIsr(
                state.leaderEpoch(), state.partitionEpoch(), members, state.minInsyncReplicas()));
    }

    private Set<Integer> wanted(ReplicaState state, long nowMillis) {
        Set<Integer> wanted = new TreeSet<>();
        List<Integer> recorded = state.inSyncReplicas();
        for (int node : state.image().replicas()) {
            boolean isIn = recorded.contains(node);
            if (node == nodeId || (isIn ? keepsUp(node, state, nowMillis) : mayJoin(node, state, nowMillis)))
                wanted.add(node);
        }
        return wanted;
    }

    private boolean keepsUp(int node, ReplicaState state, long nowMillis) {
        return nowMillis < lagsFromMillis(node, state);
    }

    private long lagsFromMillis(int node, ReplicaState state) {
        FollowerProgress follower = followers.get(node);
        return follower == null ? Long.MAX_VALUE : follower.lagsFromMillis(state.logEndOffset(), times.lagMillisMax());
    }

    /**
     * Whether a follower may join: it has fetched recently and keeps up, so that the next proposal does not remove it again. It must
     * also have deleted the records that the leader has deleted, or it would restore them as the next leader.
     */
    private boolean mayJoin(int node, ReplicaState state, long nowMillis) {
        FollowerProgress follower = followers.get(node);
        return follower != null
                && isActive(follower, nowMillis)
                && keepsUp(node, state, nowMillis)
                && follower.logStart() >= state.logStartOffset()
                && !proposals.mayOnlyShrink()
                && rules.mayJoin(follower.logEnd(), state.highWatermark(), epochStartOffset);
    }

    /** An in-sync member needs no node epoch: its restart would cause a new decision of the controller. */
    private InSyncMember member(int node, ReplicaState state) {
        if (state.inSyncReplicas().contains(node)) return new InSyncMember(node, -1);
        FollowerProgress follower = followers.get(node);
        return new InSyncMember(node, follower == null ? -1 : follower.nodeEpoch());
    }

    /** When a follower may start to lag, or a proposal may be due. */
    long wakeAtMillis(ReplicaState state, long nowMillis) {
        long at = proposals.wakeAtMillis(nowMillis);
        if (!proposals.mayPropose(nowMillis)) return at;
        for (int node : state.inSyncReplicas()) if (node != nodeId) at = Math.min(at, lagsFromMillis(node, state));
        return at;
    }
}
