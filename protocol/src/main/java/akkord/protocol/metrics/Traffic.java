package akkord.protocol.metrics;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The counters of a node's data path. Thread-safe; counting takes no lock. */
public final class Traffic {

    private final Map<String, TopicTraffic> topics = new ConcurrentHashMap<>();
    private final TopicTraffic ofDeletedTopics = new TopicTraffic();

    public TopicTraffic of(String topic) {
        TopicTraffic known = topics.get(topic);
        return known != null ? known : topics.computeIfAbsent(topic, first -> new TopicTraffic());
    }

    public Map<String, TopicTraffic> topics() {
        return Collections.unmodifiableMap(topics);
    }

    /** The sum over all topics, including deleted ones, so that it never decreases. */
    public synchronized TopicTraffic total() {
        TopicTraffic total = new TopicTraffic();
        total.addAll(ofDeletedTopics);
        topics.values().forEach(total::addAll);
        return total;
    }

    public synchronized void keepOnly(Set<String> existing) {
        topics.forEach((name, traffic) -> {
            if (!existing.contains(name) && topics.remove(name, traffic)) ofDeletedTopics.addAll(traffic);
        });
    }
}
