package akkord.actors.group.core;

import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.TopicIdPartitions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the rebalances of a consumer-protocol group. A rebalance lasts from a new target until all members have
 * reached it.
 */
final class ConsumerTimeline {

    private final GroupState state;
    private final RebalanceTimeline timeline;
    private final TopicNames names = new TopicNames();

    ConsumerTimeline(GroupState state, RebalanceTimeline timeline) {
        this.state = state;
        this.timeline = timeline;
    }

    static String name(ConsumerMember member) {
        return LogText.memberName(member.id(), member.instanceId(), member.profile());
    }

    void begin(String reason, long nowMillis) {
        timeline.begin(reason, nowMillis);
    }

    void targetChanged() {
        names.learn(state.consumers().target());
        timeline.owned(owners());
        // partitions that are being revoked still need their topic names
        if (state.consumers().settled()) names.keepOnly(state.consumers().target());
    }

    void recovered() {
        names.learn(state.consumers().target());
        timeline.recovered(owners());
    }

    /** The names of the topics in current and target assignments. */
    Map<TopicId, String> names() {
        return names.known();
    }

    private Map<TopicPartition, String> owners() {
        ConsumerTarget target = state.consumers().target();
        Map<TopicPartition, String> owners = new HashMap<>();
        for (ConsumerMember member : state.consumers().all())
            names.named(TopicIdPartitions.each(target.of(member.id())))
                    .forEach(partition -> owners.put(partition, name(member)));
        return owners;
    }

    void gone(ConsumerMember member, long sinceMillis) {
        timeline.paused(names.named(TopicIdPartitions.each(member.held())), sinceMillis);
    }

    /** A static member has returned to its assignment. */
    void returned(ConsumerMember member, long nowMillis) {
        timeline.given(names.named(TopicIdPartitions.each(member.assigned())), nowMillis);
    }

    /** Records the partitions that a member has revoked or gained. */
    void moved(ConsumerMember before, ConsumerMember after, long nowMillis) {
        Set<TopicIdPartition> lost = TopicIdPartitions.each(before.held());
        lost.removeAll(TopicIdPartitions.each(after.held()));
        timeline.paused(names.named(lost), nowMillis);
        Set<TopicIdPartition> won = TopicIdPartitions.each(after.assigned());
        if (!before.away()) won.removeAll(TopicIdPartitions.each(before.assigned()));
        timeline.given(names.named(won), nowMillis);
    }

    void endIfSettled(long nowMillis) {
        if (state.consumers().settled())
            timeline.end(state.generation(), state.consumers().size(), nowMillis);
    }
}
