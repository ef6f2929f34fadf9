package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import akkord.protocol.group.streams.Topology;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles StreamsGroupHeartbeat: a member joins, reports its tasks and receives its assignment. Each heartbeat moves
 * only its sender one step towards its target assignment.
 */
final class StreamsHeartbeats {

    private final StreamsGroup group;
    private final StreamsPort port;
    private final Supplier<StreamsLimits> limits;
    private final StreamsTargets targets;
    private final StreamsMembers members;
    private final StreamsTimeline timeline;
    private final StreamsReports reports;
    private final Liveness liveness;
    private final StreamsAnswers answers;
    private final StreamsReconciliation reconciliation;

    StreamsHeartbeats(
            StreamsGroup group,
            StreamsPort port,
            Supplier<StreamsLimits> limits,
            StreamsTargets targets,
            StreamsMembers members,
            StreamsTimeline timeline,
            StreamsReports reports,
            Liveness liveness,
            StreamsAnswers answers) {
        this.group = group;
        this.port = port;
        this.limits = limits;
        this.targets = targets;
        this.members = members;
        this.timeline = timeline;
        this.reports = reports;
        this.liveness = liveness;
        this.answers = answers;
        this.reconciliation = new StreamsReconciliation(group);
    }

    void heartbeat(StreamsHeartbeat beat, Consumer<StreamsHeartbeatSeen> to, long now) {
        // the heartbeat may be timed for the end of the assignment delay, so a due assignment is computed first
        targets.timePassed(now);
        if (beat.memberEpoch() < StreamsHeartbeat.JOINS) {
            members.leave(beat, to, now);
            return;
        }
        Topology brought = beat.memberEpoch() == StreamsHeartbeat.JOINS ? beat.topology() : null;
        Refusal why = brought != null ? joinProblem(beat, brought) : problem(beat);
        if (why == null) targets.heardFrom(beat.subject());
        if (why != null) port.answer(to, StreamsHeartbeatSeen.refused(why));
        else if (brought != null) join(beat, brought, to, now);
        else serveExisting(beat, to, now);
    }

    private @Nullable Refusal joinProblem(StreamsHeartbeat beat, Topology topology) {
        String flaw = PartitionPlan.flaw(topology);
        if (flaw != null) return StreamsRefusals.flawed(flaw);
        StreamsMember known = known(beat);
        if (known == null && group.size() >= limits.get().membersMax())
            return StreamsRefusals.full(limits.get().membersMax());
        if (known != null && !known.id().equals(beat.memberId()) && !known.away())
            return MemberRefusals.unreleased(beat.instanceId());
        return topologyProblem(known, topology);
    }

    /** A member that is alone in the group may bring any topology. */
    private @Nullable Refusal topologyProblem(@Nullable StreamsMember known, Topology topology) {
        Topology current = group.topology();
        boolean alone = group.isEmpty() || (known != null && group.size() == 1);
        if (alone || current == null || current.equals(topology)) return null;
        return topology.epoch() < current.epoch()
                ? StreamsRefusals.olderTopology(topology.epoch(), current.epoch())
                : StreamsRefusals.otherTopology();
    }

    private @Nullable StreamsMember known(StreamsHeartbeat beat) {
        StreamsMember former = group.findInstance(beat.instanceId());
        return former == null ? group.find(beat.memberId()) : former;
    }

    private void join(StreamsHeartbeat beat, Topology topology, Consumer<StreamsHeartbeatSeen> to, long now) {
        boolean otherTopology = !topology.equals(group.topology());
        if (otherTopology) {
            port.setTopology(topology);
            targets.topologyChanged();
        }
        StreamsMember known = known(beat);
        if (known == null) add(beat, now);
        else if (known.id().equals(beat.memberId())) joinAgain(known, beat, otherTopology, now);
        else replace(known, beat, otherTopology, now);
        serve(beat, to, now);
    }

    private void add(StreamsHeartbeat beat, long now) {
        StreamsMember member = StreamsMember.fresh(beat.memberId(), beat.instanceId(), StreamsProfile.BLANK.with(beat));
        port.keep(member);
        hear(member, beat, now);
        targets.joined(timeline.name(member) + " joined", now);
    }

    /**
     * The member missed the join response or has lost its tasks. A late duplicate looks the same, so its assigned and
     * revoking tasks stay its own until it reports otherwise.
     */
    private void joinAgain(StreamsMember known, StreamsHeartbeat beat, boolean otherTopology, long now) {
        StreamsMember updated = known.with(known.profile().with(beat)).toldAgain(group.revision() + 1);
        port.keep(updated);
        reports.told(updated.id());
        members.startAssignmentTimeout(updated, now);
        hear(updated, beat, now);
        update(known, updated, otherTopology, now);
    }

    /** A new process of a static member takes over the target assignment of the old one, without a rebalance. */
    private void replace(StreamsMember former, StreamsHeartbeat beat, boolean otherTopology, long now) {
        StreamsMember by = former.with(former.profile().with(beat)).replacedBy(beat.memberId());
        reports.forget(former.id());
        liveness.forget(former.id());
        port.replace(former.id(), by);
        hear(by, beat, now);
        update(former, by, otherTopology, now);
    }

    private void update(StreamsMember known, StreamsMember updated, boolean otherTopology, long now) {
        if (!otherTopology && updated.profile().hasSameAssignmentInputs(known.profile())) targets.review(now);
        else targets.renew(List.of(timeline.name(updated) + " has changed"), now);
    }

    private @Nullable Refusal problem(StreamsHeartbeat beat) {
        Refusal why = members.identityProblem(beat.memberId(), beat.instanceId());
        StreamsMember member = group.find(beat.memberId());
        if (why != null || member == null) return why == null ? MemberRefusals.unknownMember(beat.memberId()) : why;
        // a member that missed responses sends an earlier epoch, and gets its assignment again
        return beat.memberEpoch() <= member.epoch()
                ? null
                : MemberRefusals.fencedEpoch(beat.memberEpoch(), member.epoch());
    }

    private void serveExisting(StreamsHeartbeat beat, Consumer<StreamsHeartbeatSeen> to, long now) {
        StreamsMember known = Objects.requireNonNull(group.find(beat.memberId()), "a member goes on");
        StreamsMember updated = known.with(known.profile().with(beat));
        hear(updated, beat, now);
        if (!updated.equals(known)) port.keep(updated);
        if (beat.endsAll() && group.endedBy() == null) port.endAll(beat.memberId());
        update(known, updated, false, now);
        if (mustResendReport(updated, beat))
            port.answer(to, StreamsHeartbeatSeen.refused(StreamsRefusals.resendReport()));
        else serve(beat, to, now);
    }

    /** Whether the member must repeat a task report that only the previous coordinator received. */
    private boolean mustResendReport(StreamsMember member, StreamsHeartbeat beat) {
        return !group.settled(member.id()) && reports.isUnknown(member.id()) && beat.heardRevision() >= member.toldIn();
    }

    private void hear(StreamsMember member, StreamsHeartbeat beat, long now) {
        liveness.heard(member.id(), now, limits.get().sessionTimeoutMillis());
        reports.heard(member, beat);
    }

    /** Makes one reconciliation step and sends the response. */
    private void serve(StreamsHeartbeat beat, Consumer<StreamsHeartbeatSeen> to, long now) {
        String id = beat.memberId();
        StreamsMember before = Objects.requireNonNull(group.find(id), "a member is served");
        boolean runsAssignment = reports.runsAssignment(before);
        if (runsAssignment) members.clearAssignmentTimeout(before);
        StreamsMember after = reconciliation.next(before, runsAssignment);
        if (!after.equals(before)) {
            port.keep(after);
            timeline.moved(before, after, now);
        }
        if (after.toldIn() != before.toldIn()) {
            reports.told(id);
            members.startAssignmentTimeout(after, now);
        }
        StreamsHeartbeatSeen answer = answers.to(after, beat, now);
        liveness.expectHeartbeat(id, answer.heartbeatIntervalMillis());
        port.answer(to, answer);
        timeline.endIfSettled(now);
    }
}
