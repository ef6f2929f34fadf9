package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.MemberReplaced;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.MemberProtocol;
import akkord.protocol.group.GroupType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles JoinGroup: validates the member and decides whether the group must rebalance. */
final class JoinRules {

    private final GroupState state;
    private final GroupLimits limits;
    private final Outbox out;
    private final Rebalance rebalance;
    private final RebalanceTimeline timeline;
    private final Function<String, String> memberIds;

    /** @param memberIds creates a unique member id with the given prefix */
    JoinRules(
            GroupState state,
            GroupLimits limits,
            Outbox out,
            Rebalance rebalance,
            RebalanceTimeline timeline,
            Function<String, String> memberIds) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.rebalance = rebalance;
        this.timeline = timeline;
        this.memberIds = memberIds;
    }

    void join(GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        Refusal why = problem(join);
        if (why != null) {
            state.roster().expectNoMore(join.memberId());
            out.answer(to, GroupReply.Joined.refused(join.memberId(), why));
        } else if (join.memberId().isEmpty()) joinAnew(join, to, now);
        else if (state.roster().expects(join.memberId())) add(Member.of(join.memberId(), join), join, to, now);
        else joinAgain(join, to, now);
    }

    private @Nullable Refusal problem(GroupRequest.Join join) {
        if (join.sessionTimeoutMillis() < limits.sessionTimeoutMillisMin()
                || join.sessionTimeoutMillis() > limits.sessionTimeoutMillisMax())
            return GroupRefusals.sessionTimeout(join.sessionTimeoutMillis(), limits);
        if (state.type() == GroupType.SHARE) return GroupRefusals.ofSharers();
        if (!state.streams().isEmpty()) return GroupRefusals.ofStreams();
        if (!join.memberId().isEmpty() && !state.exists()) return MemberRefusals.unknownMember(join.memberId());
        if (isFull(join)) return GroupRefusals.full(limits.membersMax());
        if (join.memberId().isEmpty() && state.roster().expected() >= limits.expectedMax())
            return GroupRefusals.crowded(limits.expectedMax());
        if (!fits(join)) return GroupRefusals.otherProtocol();
        return null;
    }

    /** During the join phase only members that have rejoined count, because the others may never return. */
    private boolean isFull(GroupRequest.Join join) {
        Roster roster = state.roster();
        Member known = roster.find(join.memberId());
        if (known == null && join.memberId().isEmpty()) known = roster.findInstance(join.instanceId());
        return switch (state.phase()) {
            case PREPARING_REBALANCE ->
                (known == null || !known.isJoining()) && roster.joining() >= limits.membersMax();
            case COMPLETING_REBALANCE, STABLE -> known == null && roster.size() >= limits.membersMax();
            case RECONCILING, NOT_READY, ASSIGNING, EMPTY, DEAD -> false;
        };
    }

    private boolean fits(GroupRequest.Join join) {
        if (join.protocolType().isEmpty() || join.protocols().isEmpty()) return false;
        if (state.phase() == GroupPhase.EMPTY) return true;
        return join.protocolType().equals(state.protocolType())
                && join.protocols().stream().map(MemberProtocol::name).anyMatch(state.roster()::allKnow);
    }

    private void joinAnew(GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        String instanceId = join.instanceId();
        String id = memberIds.apply(instanceId == null ? join.clientId() : instanceId);
        Member former = state.roster().findInstance(instanceId);
        if (former != null) takePlaceOf(former, Member.of(id, join), join, to, now);
        else if (instanceId == null && join.needsMemberId()) {
            state.roster().expect(id, now + join.sessionTimeoutMillis());
            out.answer(to, GroupReply.Joined.refused(id, GroupRefusals.askAgain()));
        } else add(Member.of(id, join), join, to, now);
    }

    private void add(Member member, GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        if (state.phase() == GroupPhase.EMPTY) state.protocolType(join.protocolType());
        member.joinFirst(to, now, limits.newMemberJoinMillis());
        state.roster().add(member);
        rebalance.memberAdded();
        rebalance.needed("member " + member.name() + " joined", now);
    }

    private void joinAgain(GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        Member member = state.roster().find(join.memberId());
        Refusal why = identityProblem(state.roster(), join.memberId(), join.instanceId());
        if (member == null || why != null) {
            out.answer(
                    to,
                    GroupReply.Joined.refused(
                            join.memberId(), why == null ? MemberRefusals.unknownMember(join.memberId()) : why));
            return;
        }
        boolean same = member.asksForTheSame(join.protocols());
        switch (state.phase()) {
            case PREPARING_REBALANCE -> update(member, join, to, "joins again", now);
            case COMPLETING_REBALANCE -> {
                if (same) repeat(member, to, now);
                else update(member, join, to, "changed its subscription", now);
            }
            case STABLE -> {
                if (state.roster().isLeader(member)) update(member, join, to, "leads and joins again", now);
                else if (!same) update(member, join, to, "changed its subscription", now);
                else repeat(member, to, now);
            }
            case RECONCILING, NOT_READY, ASSIGNING, EMPTY, DEAD ->
                out.answer(
                        to, GroupReply.Joined.refused(join.memberId(), MemberRefusals.unknownMember(join.memberId())));
        }
    }

    /** Repeats the response for the current generation, which the member may have missed. */
    private void repeat(Member member, Consumer<GroupReply.Joined> to, long now) {
        member.heard(now);
        out.answer(to, rebalance.generation(member, false));
    }

    private void update(Member member, GroupRequest.Join join, Consumer<GroupReply.Joined> to, String what, long now) {
        // a member has at most one pending request: the older one gets a retriable error
        member.refuse(GroupRefusals.rebalancing(), out);
        timeline.givesUp(member, subscription(join), now);
        member.joinAgain(join, to, now);
        rebalance.needed("member " + member.name() + " " + what + because(join), now);
    }

    static String because(GroupRequest.Join join) {
        return join.reason().isEmpty() ? "" : " (" + LogText.of(join.reason()) + ")";
    }

    private byte[] subscription(GroupRequest.Join join) {
        return join.protocols().stream()
                .filter(protocol -> protocol.name().equals(state.protocol()))
                .findFirst()
                .map(MemberProtocol::metadata)
                .orElse(Member.NOTHING);
    }

    /**
     * A restarted static member replaces its old incarnation, and keeps the assignment unless its subscription has
     * changed (KIP-345).
     */
    private void takePlaceOf(
            Member former, Member by, GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        former.refuse(MemberRefusals.fenced(former.instanceId()), out);
        by.takePlaceOf(former, now);
        rebalance.replaced(former, by);
        if (state.phase() == GroupPhase.STABLE && !changesWhatIsWanted(former, by)) {
            replaceQuietly(former, by, join, to, now);
            return;
        }
        state.roster().replace(former, by);
        by.awaitGeneration(to);
        timeline.givesUp(by, subscription(join), now);
        rebalance.needed("member " + by.name() + " restarted", now);
    }

    /** Ignores the subscription's user data, because a sticky assignor's data is lost when the process restarts. */
    private boolean changesWhatIsWanted(Member former, Member by) {
        String protocol = state.protocol();
        return !Objects.equals(protocol, state.roster().favouriteProtocolWith(former, by))
                || (state.protocolType().equals(ConsumerBytes.PROTOCOL_TYPE)
                        && !isTheSame(former.metadata(protocol), by.metadata(protocol)));
    }

    private static boolean isTheSame(byte[] subscription, byte[] other) {
        return ConsumerBytes.saysTopics(subscription) && ConsumerBytes.saysTopics(other)
                ? ConsumerBytes.topics(subscription).equals(ConsumerBytes.topics(other))
                : Arrays.equals(subscription, other);
    }

    private void replaceQuietly(
            Member former, Member by, GroupRequest.Join join, Consumer<GroupReply.Joined> to, long now) {
        boolean leads = state.roster().isLeader(former);
        String leader = leads ? by.id() : String.valueOf(state.roster().leader());
        out.emit(new MemberReplaced(former.id(), leader, by.stored()));
        Member replaced = Objects.requireNonNull(state.roster().find(by.id()), "who replaced another is there");
        replaced.heard(now);
        GroupReply.Joined answer = rebalance.generation(replaced, leads && join.skipsAssignment());
        // a leader whose version lacks SkipAssignment would compute a new assignment, so the response names the old
        // id as leader
        out.answer(to, leads && !join.skipsAssignment() ? ledBy(former.id(), answer) : answer);
    }

    private static GroupReply.Joined ledBy(String leader, GroupReply.Joined answer) {
        return new GroupReply.Joined(
                null,
                answer.generation(),
                answer.memberId(),
                answer.protocolType(),
                answer.protocol(),
                leader,
                false,
                List.of());
    }

    /** Checks that the member exists and that its instance id belongs to its member id. */
    static @Nullable Refusal identityProblem(Roster roster, String memberId, @Nullable String instanceId) {
        if (instanceId != null) {
            Member known = roster.findInstance(instanceId);
            if (known == null) return MemberRefusals.unknownMember(memberId);
            if (!known.id().equals(memberId)) return MemberRefusals.fenced(instanceId);
        }
        return roster.find(memberId) == null ? MemberRefusals.unknownMember(memberId) : null;
    }
}
