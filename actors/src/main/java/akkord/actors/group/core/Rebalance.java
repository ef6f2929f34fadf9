package akkord.actors.group.core;

import static akkord.protocol.group.GroupPhase.COMPLETING_REBALANCE;
import static akkord.protocol.group.GroupPhase.EMPTY;
import static akkord.protocol.group.GroupPhase.PREPARING_REBALANCE;

import akkord.actors.group.core.GroupEvent.GenerationBegun;
import akkord.actors.group.core.GroupEvent.StoredMember;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The rebalance of a classic group: all members rejoin or are removed, then all receive the leader's assignment.
 *
 * <pre>
 *   Empty --join--> PreparingRebalance --all joined, or too late--> CompletingRebalance --leader syncs--> Stable
 *     ^                 ^      |                                          |                                |
 *     |                 |      | no members left                          | a member joins anew, leaves    |
 *     '-----------------+------'                                          | or does not sync               |
 *                       '-------------------------------------------------+--------------------------------'
 * </pre>
 */
final class Rebalance {

    private static final long NEVER = Long.MAX_VALUE;

    private final GroupState state;
    private final GroupLimits limits;
    private final Outbox out;
    private final RebalanceTimeline timeline;
    private final Set<String> notSynced = new LinkedHashSet<>();

    private long joinDeadlineMillis = NEVER;
    private long syncDeadlineMillis = NEVER;

    /** Whether this is the first rebalance of an empty group, which is extended while new members keep joining. */
    private boolean initial;

    private boolean moreCame;
    private long initialLeftMillis;

    Rebalance(GroupState state, GroupLimits limits, Outbox out, RebalanceTimeline timeline) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.timeline = timeline;
    }

    /** Starts or continues a rebalance because a member has joined or changed its subscription. */
    void needed(String reason, long nowMillis) {
        if (state.phase() == PREPARING_REBALANCE) {
            timeline.begin(reason, nowMillis);
            completeIfAllJoined(nowMillis);
        } else {
            prepare(reason, nowMillis);
        }
    }

    private void prepare(String reason, long nowMillis) {
        if (state.phase() == COMPLETING_REBALANCE) refusePendingSyncs(nowMillis);
        notSynced.clear();
        syncDeadlineMillis = NEVER;
        boolean first = state.phase() == EMPTY;
        state.preparing();
        timeline.begin(reason, nowMillis);
        if (first) beginInitial(nowMillis);
        else {
            joinDeadlineMillis = nowMillis + state.roster().rebalanceTimeoutMillis();
            completeIfAllJoined(nowMillis);
        }
    }

    private void beginInitial(long nowMillis) {
        initial = true;
        moreCame = false;
        int delay = limits.initialRebalanceDelayMillis();
        initialLeftMillis = Math.max(0, state.roster().rebalanceTimeoutMillis() - delay);
        joinDeadlineMillis = nowMillis + delay;
        if (delay == 0) complete(nowMillis);
    }

    /** Refuses pending SyncGroup requests. Their senders could not send heartbeats, so their sessions restart. */
    private void refusePendingSyncs(long nowMillis) {
        for (Member member : state.roster().all()) {
            if (!member.isSyncing()) continue;
            member.refuse(GroupRefusals.rebalancing(), out);
            member.heard(nowMillis);
        }
    }

    void memberAdded() {
        if (initial) moreCame = true;
    }

    void completeIfAllJoined(long nowMillis) {
        if (state.phase() == PREPARING_REBALANCE && !initial && state.roster().allJoin()) complete(nowMillis);
    }

    /** @param how the reason for the cluster log, such as "left" */
    void remove(Member member, String how, long nowMillis) {
        drop(member);
        String reason = "member " + member.name() + " " + how;
        if (state.phase() == PREPARING_REBALANCE) {
            timeline.begin(reason, nowMillis);
            completeIfAllJoined(nowMillis);
        } else if (state.phase() != EMPTY) prepare(reason, nowMillis);
    }

    private void drop(Member member) {
        member.refuse(MemberRefusals.unknownMember(member.id()), out);
        notSynced.remove(member.id());
        timeline.gone(member);
        state.roster().remove(member);
    }

    void synced(Member member, long nowMillis) {
        notSynced.remove(member.id());
        endIfAllSynced(nowMillis);
    }

    /** Whether it has not asked for its assignment yet. */
    boolean awaitsSync(Member member) {
        return notSynced.contains(member.id());
    }

    void replaced(Member former, Member by) {
        if (notSynced.remove(former.id())) notSynced.add(by.id());
    }

    /** Answers all pending SyncGroup requests with the new assignment. */
    void assigned(long nowMillis) {
        timeline.assigned(state.roster());
        for (Member member : state.roster().all()) if (member.isSyncing()) give(member, nowMillis);
        endIfAllSynced(nowMillis);
    }

    private void give(Member member, long nowMillis) {
        member.tellAssignment(
                new GroupReply.Synced(null, state.protocolType(), state.protocol(), member.assignment()),
                out,
                nowMillis);
        timeline.given(member, nowMillis);
    }

    private void endIfAllSynced(long nowMillis) {
        if (!notSynced.isEmpty() || state.phase() != GroupPhase.STABLE) return;
        syncDeadlineMillis = NEVER;
        timeline.end(state.generation(), state.roster().size(), nowMillis);
    }

    private void complete(long nowMillis) {
        Roster roster = state.roster();
        for (Member member : roster.list()) {
            if (member.isJoining() || member.isStatic()) continue;
            drop(member);
            timeline.begin("member " + member.name() + " did not join in time", nowMillis);
        }
        if (!roster.isEmpty() && !roster.electRejoinedLeader()) {
            // only static members remain and none has rejoined: they stay until their sessions expire
            joinDeadlineMillis = nowMillis + roster.rebalanceTimeoutMillis();
            return;
        }
        initial = false;
        joinDeadlineMillis = NEVER;
        List<StoredMember> members = roster.all().stream()
                .map(Member::stored)
                .map(Rebalance::unassigned)
                .toList();
        String protocol = roster.favouriteProtocol();
        out.emit(new GenerationBegun(
                state.generation() + 1, state.protocolType(), protocol, roster.leader(), members, nowMillis));
        if (members.isEmpty()) timeline.end(state.generation(), 0, nowMillis);
        else inviteToSync(nowMillis);
    }

    private static StoredMember unassigned(StoredMember member) {
        return new StoredMember(
                member.id(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                member.sessionTimeoutMillis(),
                member.rebalanceTimeoutMillis(),
                member.protocols(),
                null);
    }

    private void inviteToSync(long nowMillis) {
        syncDeadlineMillis = nowMillis + state.roster().rebalanceTimeoutMillis();
        for (Member member : state.roster().all()) {
            notSynced.add(member.id());
            if (member.isJoining()) member.tellGeneration(generation(member, false), out, nowMillis);
        }
    }

    /**
     * The JoinGroup response for the current generation.
     *
     * @param skipAssignment see {@link GroupReply.Joined}
     */
    GroupReply.Joined generation(Member member, boolean skipAssignment) {
        boolean leads = state.roster().isLeader(member);
        return new GroupReply.Joined(
                null,
                state.generation(),
                member.id(),
                state.protocolType(),
                state.protocol(),
                String.valueOf(state.roster().leader()),
                skipAssignment,
                leads
                        ? state.roster().all().stream()
                                .map(each -> each.joined(state.protocol()))
                                .toList()
                        : List.of());
    }

    /** Cancels the rebalance because the group is upgraded to the consumer protocol. */
    void handOver() {
        initial = false;
        joinDeadlineMillis = NEVER;
        syncDeadlineMillis = NEVER;
        notSynced.clear();
    }

    /** After a downgrade, gives the members one rebalance timeout to rejoin. */
    void joinAnew(List<String> reasons, long nowMillis) {
        reasons.forEach(reason -> timeline.begin(reason, nowMillis));
        initial = false;
        state.roster().all().forEach(member -> member.heard(nowMillis));
        joinDeadlineMillis = nowMillis + state.roster().rebalanceTimeoutMillis();
    }

    /** Restarts the join or sync timeout after a restart of the coordinator. */
    void recovered(long nowMillis) {
        timeline.recovered(state.roster());
        if (state.phase() == PREPARING_REBALANCE)
            joinDeadlineMillis = nowMillis + state.roster().rebalanceTimeoutMillis();
        if (state.phase() != COMPLETING_REBALANCE) return;
        syncDeadlineMillis = nowMillis + state.roster().rebalanceTimeoutMillis();
        state.roster().all().forEach(member -> notSynced.add(member.id()));
    }

    long nextDeadlineMillis() {
        return Math.min(joinDeadlineMillis, syncDeadlineMillis);
    }

    void timePassed(long nowMillis) {
        if (joinDeadlineMillis <= nowMillis) {
            if (initial && moreCame && initialLeftMillis > 0) waitForMore(nowMillis);
            else complete(nowMillis);
        }
        if (syncDeadlineMillis <= nowMillis) removeUnsyncedMembers(nowMillis);
    }

    private void waitForMore(long nowMillis) {
        moreCame = false;
        long delay = Math.min(limits.initialRebalanceDelayMillis(), initialLeftMillis);
        initialLeftMillis -= delay;
        joinDeadlineMillis = nowMillis + delay;
    }

    private void removeUnsyncedMembers(long nowMillis) {
        syncDeadlineMillis = NEVER;
        for (String id : List.copyOf(notSynced)) {
            Member member = state.roster().find(id);
            if (member != null) drop(member);
        }
        notSynced.clear();
        prepare("members did not ask for their assignment in time", nowMillis);
    }
}
