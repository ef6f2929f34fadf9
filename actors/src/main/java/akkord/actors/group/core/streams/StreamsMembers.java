package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes members of a streams group when they leave, their session expires, or they do not apply their assignment in
 * time.
 */
final class StreamsMembers {

    private final StreamsGroup group;
    private final StreamsPort port;
    private final Supplier<StreamsLimits> limits;
    private final StreamsTargets targets;
    private final StreamsTimeline timeline;
    private final StreamsReports reports;
    private final Liveness liveness;

    StreamsMembers(
            StreamsGroup group,
            StreamsPort port,
            Supplier<StreamsLimits> limits,
            StreamsTargets targets,
            StreamsTimeline timeline,
            StreamsReports reports,
            Liveness liveness) {
        this.group = group;
        this.port = port;
        this.limits = limits;
        this.targets = targets;
        this.timeline = timeline;
        this.reports = reports;
        this.liveness = liveness;
    }

    /** After a restart of the coordinator. */
    void recovered(long now) {
        timeline.recovered();
        targets.recovered(now);
        heardAll(now);
        for (StreamsMember member : group.all()) if (!group.settled(member.id())) startAssignmentTimeout(member, now);
    }

    void heardAll(long now) {
        for (StreamsMember member : group.all())
            liveness.heard(member.id(), now, limits.get().sessionTimeoutMillis());
    }

    /** Gives the member its rebalance timeout to apply its assignment. */
    void startAssignmentTimeout(StreamsMember member, long now) {
        liveness.mustGiveUpBy(member.id(), now + member.profile().rebalanceTimeoutMillis());
    }

    void clearAssignmentTimeout(StreamsMember member) {
        liveness.hasGivenUp(member.id(), Set.of());
    }

    /** Checks that the member exists and that its instance id belongs to its member id. */
    @Nullable
    Refusal identityProblem(String memberId, @Nullable String instanceId) {
        StreamsMember member = instanceId == null ? group.find(memberId) : group.findInstance(instanceId);
        if (member == null) return MemberRefusals.unknownMember(memberId);
        return member.id().equals(memberId) ? null : MemberRefusals.fenced(instanceId);
    }

    void leave(StreamsHeartbeat last, Consumer<StreamsHeartbeatSeen> to, long now) {
        Refusal why = identityProblem(last.memberId(), last.instanceId());
        StreamsMember member = group.find(last.memberId());
        if (why != null || member == null) {
            port.answer(
                    to,
                    StreamsHeartbeatSeen.refused(why == null ? MemberRefusals.unknownMember(last.memberId()) : why));
            return;
        }
        if (last.endsAll() && group.endedBy() == null) port.endAll(member.id());
        if (last.memberEpoch() == StreamsHeartbeat.LEAVES_FOR_NOW) leaveForNow(member, now);
        else {
            drop(member, now, now);
            targets.renew(List.of(timeline.name(member) + " left"), now);
        }
        port.answer(to, StreamsHeartbeatSeen.left(last.memberId(), last.memberEpoch()));
        timeline.endIfSettled(now);
    }

    /** A static member leaves temporarily, and keeps its target assignment for one session timeout. */
    private void leaveForNow(StreamsMember member, long now) {
        timeline.gone(member, now);
        port.keep(member.awayForNow());
        reports.forget(member.id());
        liveness.forget(member.id());
        liveness.heard(member.id(), now, limits.get().sessionTimeoutMillis());
    }

    private void drop(StreamsMember member, long sinceMillis, long now) {
        timeline.gone(member, sinceMillis);
        reports.forget(member.id());
        liveness.forget(member.id());
        port.remove(member.id(), now);
    }

    /** Removes members whose session has expired or that have not applied their assignment in time. */
    void timePassed(long now) {
        List<String> reasons = new ArrayList<>();
        for (StreamsMember member : group.list()) {
            boolean silent = liveness.sessionOver(member.id(), now);
            if (!silent && !liveness.tooSlow(member.id(), now)) continue;
            reasons.add(timeline.name(member) + " "
                    + (silent ? liveness.silence(member.id(), now) : "did not change its tasks in time"));
            drop(member, liveness.heardMillis(member.id()), now);
        }
        if (!reasons.isEmpty()) {
            targets.renew(reasons, now);
            timeline.endIfSettled(now);
        }
        targets.timePassed(now);
    }

    long nextDeadlineMillis() {
        return Math.min(liveness.nextDeadlineMillis(), targets.nextDeadlineMillis());
    }
}
