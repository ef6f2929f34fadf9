package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.ConsumerMemberKept;
import akkord.actors.group.core.GroupEvent.ConsumerMemberReplaced;
import akkord.actors.group.core.consumer.ConsumerGroup;
import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.consumer.MemberProfile;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.actors.group.core.consumer.Reconciliation;
import akkord.actors.group.core.consumer.Subscriptions;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.ConsumerHeartbeatSeen;
import akkord.protocol.group.GroupRequest.ConsumerHeartbeat;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.TopicIdPartitions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles ConsumerGroupHeartbeat: a member joins, reports its subscription and owned partitions, and receives its
 * assignment. Each heartbeat moves only its sender one step towards its target assignment.
 */
final class ConsumerHeartbeats {

    private static final int UNSET = -1;

    private final GroupState state;
    private final Supplier<ConsumerLimits> limits;
    private final Outbox out;
    private final ConsumerTargets targets;
    private final ConsumerMembers members;
    private final ConsumerTimeline timeline;
    private final Liveness liveness;
    private final Migration migration;
    private final Reconciliation reconciliation;

    ConsumerHeartbeats(
            GroupState state,
            Supplier<ConsumerLimits> limits,
            Outbox out,
            ConsumerTargets targets,
            ConsumerMembers members,
            ConsumerTimeline timeline,
            Liveness liveness,
            Migration migration) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.targets = targets;
        this.members = members;
        this.timeline = timeline;
        this.liveness = liveness;
        this.migration = migration;
        this.reconciliation = new Reconciliation(state.consumers());
    }

    void heartbeat(ConsumerHeartbeat beat, Consumer<ConsumerHeartbeatSeen> to, long now) {
        Refusal why = problem(beat);
        if (why != null) out.answer(to, ConsumerHeartbeatSeen.refused(why));
        else if (beat.memberEpoch() < ConsumerHeartbeat.JOINS) members.leave(beat, to, now);
        else if (beat.memberEpoch() == ConsumerHeartbeat.JOINS) join(beat, to, now);
        else serveExisting(beat, to, now);
    }

    private @Nullable Refusal problem(ConsumerHeartbeat beat) {
        if (state.type() == GroupType.SHARE || !state.streams().isEmpty()) return GroupRefusals.notOfConsumers();
        Refusal why = isOfClassicMembers() ? migrationProblem(beat) : null;
        if (why != null) return why;
        if (beat.assignor() != null && !limits.get().assignors().contains(beat.assignor()))
            return GroupRefusals.unknownAssignor(beat.assignor(), limits.get().assignors());
        if (beat.regex() == null || beat.regex().isEmpty()) return null;
        String wrong = Subscriptions.problem(beat.regex());
        return wrong == null ? null : GroupRefusals.wrongRegex(wrong);
    }

    private boolean isOfClassicMembers() {
        return state.consumers().isEmpty() && state.phase() != GroupPhase.EMPTY;
    }

    /** A sender with a member epoch was a member before the group was downgraded, and must rejoin. */
    private @Nullable Refusal migrationProblem(ConsumerHeartbeat beat) {
        if (state.roster().isEmpty()) return GroupRefusals.notYetEmpty();
        Refusal why = migration.upgradeProblem();
        return why != null || beat.memberEpoch() == ConsumerHeartbeat.JOINS
                ? why
                : MemberRefusals.unknownMember(beat.memberId());
    }

    private void join(ConsumerHeartbeat beat, Consumer<ConsumerHeartbeatSeen> to, long now) {
        if (isOfClassicMembers()) migration.upgrade(now);
        ConsumerGroup group = state.consumers();
        ConsumerMember former = group.findInstance(beat.instanceId());
        ConsumerMember known = former == null ? group.find(beat.memberId()) : former;
        if (known == null) {
            if (group.size() < limits.get().membersMax()) add(beat, to, now);
            else
                out.answer(
                        to,
                        ConsumerHeartbeatSeen.refused(
                                GroupRefusals.fullOfConsumers(limits.get().membersMax())));
        } else if (known.id().equals(beat.memberId()) && !liveness.joinsAgain(known.id())) {
            out.answer(to, ConsumerHeartbeatSeen.refused(GroupRefusals.mayBeLate()));
        } else if (known.id().equals(beat.memberId())) {
            hear(beat, now);
            update(known, known.with(known.profile().with(beat)).withClassic(null), now);
            serve(beat, true, to, now);
        } else if (known.away() || known.classic() != null) replace(known, beat, to, now);
        else out.answer(to, ConsumerHeartbeatSeen.refused(MemberRefusals.unreleased(beat.instanceId())));
    }

    private void add(ConsumerHeartbeat beat, Consumer<ConsumerHeartbeatSeen> to, long now) {
        ConsumerMember member =
                ConsumerMember.fresh(beat.memberId(), beat.instanceId(), MemberProfile.BLANK.with(beat));
        out.emit(new ConsumerMemberKept(member));
        hear(beat, now);
        targets.joined("member " + ConsumerTimeline.name(member) + " joined", now);
        serve(beat, true, to, now);
    }

    /** A new process of a static member takes over the assignment of the old one, without a rebalance. */
    private void replace(ConsumerMember former, ConsumerHeartbeat beat, Consumer<ConsumerHeartbeatSeen> to, long now) {
        ConsumerMember by = former.replacedBy(beat.memberId());
        liveness.forget(former.id());
        out.emit(new ConsumerMemberReplaced(former.id(), by));
        hear(beat, now);
        update(by, by.with(by.profile().with(beat)), now);
        timeline.returned(by, now);
        serve(beat, true, to, now);
    }

    private void serveExisting(ConsumerHeartbeat beat, Consumer<ConsumerHeartbeatSeen> to, long now) {
        Refusal why = members.identityProblem(beat.memberId(), beat.instanceId());
        ConsumerMember member = state.consumers().find(beat.memberId());
        if (why == null && member != null && member.classic() != null) why = GroupRefusals.classic(member.id());
        if (why == null && member != null) {
            why = epochProblem(member, beat);
            if (why != null) liveness.mustJoinAgain(member.id());
        }
        if (why != null || member == null) {
            out.answer(
                    to,
                    ConsumerHeartbeatSeen.refused(why == null ? MemberRefusals.unknownMember(beat.memberId()) : why));
            return;
        }
        hear(beat, now);
        liveness.continuesInEpoch(member.id());
        update(member, member.with(member.profile().with(beat)), now);
        serve(beat, isFullRequest(beat) || beat.memberEpoch() != member.epoch(), to, now);
    }

    /**
     * A member that missed the last response may send its previous epoch, if it owns only partitions that are still
     * assigned to it.
     */
    private static @Nullable Refusal epochProblem(ConsumerMember member, ConsumerHeartbeat beat) {
        if (beat.memberEpoch() == member.epoch()) return null;
        // a late heartbeat of a process that has left must not bring the member back
        boolean missedOne = !member.away()
                && beat.memberEpoch() == member.previousEpoch()
                && beat.owned() != null
                && TopicIdPartitions.each(member.assigned()).containsAll(TopicIdPartitions.each(beat.owned()));
        return missedOne ? null : MemberRefusals.fencedEpoch(beat.memberEpoch(), member.epoch());
    }

    /**
     * Whether the request is a full one, which a client sends when it does not know what the coordinator has received.
     */
    private static boolean isFullRequest(ConsumerHeartbeat beat) {
        return beat.rebalanceTimeoutMillis() != UNSET
                && (beat.topics() != null || beat.regex() != null)
                && beat.owned() != null;
    }

    private Reconciliation.Report report(ConsumerHeartbeat beat, ConsumerMember member) {
        String id = beat.memberId();
        if (beat.memberEpoch() == ConsumerHeartbeat.JOINS) return Reconciliation.Report.allThereIs(Set.of());
        // Kafka's client reports its owned partitions once, after it has applied an assignment, and omits them until
        // then
        boolean heard = !isFullRequest(beat);
        boolean speaks = beat.owned() != null;
        boolean repeats = liveness.keepsRepeating(
                id,
                !heard
                        && !member.revoking().isEmpty()
                        && TopicIdPartitions.each(member.assigned()).equals(liveness.reads(id)));
        return new Reconciliation.Report(
                liveness.reads(id),
                liveness.taken(id),
                heard && speaks,
                repeats || (heard && !speaks && liveness.mayStaySilent(id)),
                false);
    }

    private void hear(ConsumerHeartbeat beat, long now) {
        // a joining member owns no partitions
        if (beat.memberEpoch() == ConsumerHeartbeat.JOINS) liveness.forget(beat.memberId());
        liveness.heard(beat.memberId(), now, limits.get().sessionTimeoutMillis());
        if (beat.owned() != null) liveness.reads(beat.memberId(), TopicIdPartitions.each(beat.owned()));
    }

    private void update(ConsumerMember known, ConsumerMember updated, long now) {
        if (!updated.equals(known)) out.emit(new ConsumerMemberKept(updated));
        if (updated.profile().hasSameSubscription(known.profile())) targets.review(now);
        else targets.renew(List.of("member " + ConsumerTimeline.name(updated) + " subscribes to other topics"), now);
    }

    /**
     * Makes one reconciliation step and sends the response.
     *
     * @param tellAll whether to send the assignment even if it is unchanged
     */
    private void serve(ConsumerHeartbeat beat, boolean tellAll, Consumer<ConsumerHeartbeatSeen> to, long now) {
        String id = beat.memberId();
        ConsumerMember before = Objects.requireNonNull(state.consumers().find(id), "a member is served");
        ConsumerMember after = reconciliation.next(before, report(beat, before));
        if (!after.equals(before)) {
            out.emit(new ConsumerMemberKept(after));
            timeline.moved(before, after, now);
        }
        time(before, after, now);
        int heartbeatMillis = limits.get()
                .heartbeatMillis(
                        state.consumers().settled(id), state.consumers().size());
        liveness.expectHeartbeat(id, heartbeatMillis);
        boolean tell = tellAll || !after.assigned().equals(before.assigned());
        if (tell) liveness.told(id, TopicIdPartitions.each(after.assigned()), tellAll);
        out.answer(
                to,
                new ConsumerHeartbeatSeen(null, id, after.epoch(), heartbeatMillis, tell ? after.assigned() : null));
        timeline.endIfSettled(now);
    }

    /** Starts the timeout for pending revocations and clears it for completed ones. */
    private void time(ConsumerMember before, ConsumerMember after, long now) {
        Set<TopicIdPartition> givenUp = TopicIdPartitions.each(before.revoking());
        givenUp.removeAll(TopicIdPartitions.each(after.revoking()));
        if (!givenUp.isEmpty()) liveness.hasGivenUp(after.id(), givenUp);
        if (!after.revoking().isEmpty())
            liveness.mustGiveUpBy(after.id(), now + after.profile().rebalanceTimeoutMillis());
    }
}
