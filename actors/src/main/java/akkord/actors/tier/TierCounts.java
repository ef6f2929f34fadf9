package akkord.actors.tier;

import akkord.protocol.domain.TopicId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts a node's requests to the object store, by topic. Thread-safe. */
final class TierCounts {

    /** Kafka's three kinds of remote operation. Writing manifests counts as deleting, with which it is done. */
    enum Operation {
        COPY,
        FETCH,
        DELETE
    }

    record Count(LongAdder requests, LongAdder bytes, LongAdder errors) {}

    private final Map<TopicId, Map<Operation, Count>> topics = new ConcurrentHashMap<>();

    Count of(Operation operation, TopicId topic) {
        return topics.computeIfAbsent(topic, none -> new ConcurrentHashMap<>())
                .computeIfAbsent(operation, none -> new Count(new LongAdder(), new LongAdder(), new LongAdder()));
    }

    void succeeded(Operation operation, TopicId topic, int requests, long bytes) {
        of(operation, topic).requests().add(requests);
        of(operation, topic).bytes().add(bytes);
    }

    void failed(Operation operation, TopicId topic) {
        of(operation, topic).requests().increment();
        of(operation, topic).errors().increment();
    }

    /** Forgets the deleted topics, and returns the others. */
    Set<TopicId> retain(Set<TopicId> existing) {
        topics.keySet().retainAll(existing);
        return Set.copyOf(topics.keySet());
    }
}
