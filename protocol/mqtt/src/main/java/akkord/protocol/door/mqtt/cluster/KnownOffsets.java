package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The last record that this node has read or written in each partition of the routed topics. A new message names some of them as its
 * predecessors, so that a subscriber with a backlog gets the values of different connections in their order. Any thread.
 */
final class KnownOffsets {

    private final Map<TopicIdPartition, Long> last = new ConcurrentHashMap<>();

    void reached(TopicIdPartition partition, long offset) {
        if (offset > last.getOrDefault(partition, -1L)) last.merge(partition, offset, Math::max);
    }

    /** Returns the connection's own predecessors, and the last known records of some partitions. */
    List<Predecessor> with(List<Predecessor> own, TopicId topic, IntStream partitions) {
        List<Predecessor> all = new ArrayList<>(own);
        partitions.forEach(number -> {
            TopicIdPartition partition = new TopicIdPartition(topic, number);
            Long offset = last.get(partition);
            if (offset == null) return;
            all.removeIf(each -> each.partition().equals(partition) && each.offset() <= offset);
            if (all.size() < PublisherOrder.PREDECESSORS_MAX) all.add(new Predecessor(partition, offset));
        });
        return all;
    }

    void forget(TopicId topic) {
        last.keySet().removeIf(partition -> partition.topic().equals(topic));
    }
}
