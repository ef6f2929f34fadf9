package akkord.protocol.services.produce;

import akkord.protocol.domain.TopicId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the partition for requests without keys, round-robin for each topic. With one counter for all, topics written
 * in step would each use only some of their partitions. Thread-safe.
 */
final class KeylessTurns {

    /** The map is cleared at this size, which it reaches only after many topics were deleted. */
    static final int REMEMBERED_MAX = 20_000;

    private final Map<TopicId, AtomicInteger> byTopic = new ConcurrentHashMap<>();

    /** A partition's number, the next at each call. */
    int next(TopicId topic, int partitions) {
        return Math.floorMod(next(topic), partitions);
    }

    /** A number that is one higher at each call, and may be negative. */
    int next(TopicId topic) {
        AtomicInteger turn = byTopic.get(topic);
        return (turn == null ? begin(topic) : turn).getAndIncrement();
    }

    /** Starts at a partition that depends on the topic; otherwise a freshly started node would favour partition 0. */
    private AtomicInteger begin(TopicId topic) {
        if (byTopic.size() >= REMEMBERED_MAX) byTopic.clear();
        return byTopic.computeIfAbsent(topic, id -> new AtomicInteger(id.hashCode()));
    }

    int remembered() {
        return byTopic.size();
    }
}
