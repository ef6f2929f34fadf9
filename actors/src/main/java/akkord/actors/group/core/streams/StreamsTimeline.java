package akkord.actors.group.core.streams;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskIds;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reports the rebalances of a streams group in terms of partitions, which operators know better than tasks. */
final class StreamsTimeline {

    private final StreamsGroup group;
    private final StreamsPort port;

    StreamsTimeline(StreamsGroup group, StreamsPort port) {
        this.group = group;
        this.port = port;
    }

    String name(StreamsMember member) {
        return "member " + port.timeline().name(member);
    }

    void begin(String reason, long nowMillis) {
        port.timeline().begin(reason, nowMillis);
    }

    void targetChanged() {
        port.timeline().owned(owners());
    }

    void recovered() {
        port.timeline().recovered(owners());
    }

    private Map<TopicPartition, String> owners() {
        Map<TopicPartition, String> owners = new HashMap<>();
        for (StreamsMember member : group.all()) {
            String name = port.timeline().name(member);
            Set<TaskId> active = TaskIds.each(group.target().of(member.id()).active());
            group.topics().readBy(active).forEach(partition -> owners.put(partition, name));
        }
        return owners;
    }

    /** Pauses the partitions of a member that has left. */
    void gone(StreamsMember member, long sinceMillis) {
        port.timeline().paused(group.topics().readBy(member.activeHeld()), sinceMillis);
    }

    /** Records the active tasks that a member has revoked or gained. */
    void moved(StreamsMember before, StreamsMember after, long nowMillis) {
        Set<TaskId> lost = before.activeHeld();
        lost.removeAll(after.activeHeld());
        port.timeline().paused(group.topics().readBy(lost), nowMillis);
        Set<TaskId> won = after.activeHeld();
        won.removeAll(before.activeHeld());
        port.timeline().given(group.topics().readBy(won), nowMillis);
    }

    void endIfSettled(long nowMillis) {
        if (group.settled()) port.timeline().end(port.generation(), group.size(), nowMillis);
    }
}
