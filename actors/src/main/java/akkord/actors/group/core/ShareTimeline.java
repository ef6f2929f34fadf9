package akkord.actors.group.core;

import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.actors.group.core.share.ShareMember;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.TopicIdPartitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Tracks the rebalances of a share group. A rebalance ends when all members have received their assignments. A
 * partition is paused while no member has it assigned.
 */
final class ShareTimeline {

    private static final int READERS_TOLD_MAX = 3;

    private final GroupState state;
    private final RebalanceTimeline timeline;
    private final TopicNames names = new TopicNames();

    ShareTimeline(GroupState state, RebalanceTimeline timeline) {
        this.state = state;
        this.timeline = timeline;
    }

    static String name(ShareMember member) {
        return LogText.memberName(member.id(), null, member.profile());
    }

    void begin(String reason, long nowMillis) {
        timeline.begin(reason, nowMillis);
    }

    void targetChanged() {
        names.learn(state.shares().target());
        timeline.owned(readers());
    }

    void recovered() {
        names.learn(state.shares().target());
        timeline.recovered(readers());
    }

    private Map<TopicPartition, String> readers() {
        ConsumerTarget target = state.shares().target();
        Map<TopicPartition, List<String>> readers = new HashMap<>();
        for (ShareMember member : state.shares().all())
            for (TopicPartition partition : names.named(TopicIdPartitions.each(target.of(member.id()))))
                readers.computeIfAbsent(partition, first -> new ArrayList<>()).add(name(member));
        Map<TopicPartition, String> told = new HashMap<>();
        readers.forEach((partition, all) -> told.put(partition, text(all)));
        return told;
    }

    private static String text(List<String> readers) {
        List<String> sorted = readers.stream().sorted().limit(READERS_TOLD_MAX).toList();
        int untold = readers.size() - sorted.size();
        return String.join(" and ", sorted) + (untold == 0 ? "" : " and " + untold + " more");
    }

    void gone(ShareMember member, long sinceMillis) {
        timeline.paused(names.named(readByNobodyElse(member, TopicIdPartitions.each(member.assigned()))), sinceMillis);
    }

    /** Records that a member has received a new assignment. */
    void moved(ShareMember before, ShareMember after, long nowMillis) {
        SortedSet<TopicIdPartition> lost = TopicIdPartitions.each(before.assigned());
        lost.removeAll(TopicIdPartitions.each(after.assigned()));
        timeline.paused(names.named(readByNobodyElse(after, lost)), nowMillis);
        timeline.given(names.named(TopicIdPartitions.each(after.assigned())), nowMillis);
    }

    private SortedSet<TopicIdPartition> readByNobodyElse(ShareMember member, SortedSet<TopicIdPartition> partitions) {
        for (ShareMember other : state.shares().all()) {
            if (partitions.isEmpty()) return partitions;
            if (!other.id().equals(member.id())) partitions.removeAll(TopicIdPartitions.each(other.assigned()));
        }
        return partitions;
    }

    void endIfSettled(long nowMillis) {
        if (!state.shares().settled()) return;
        timeline.end(state.generation(), state.shares().size(), nowMillis);
        names.keepOnly(state.shares().target());
    }
}
