package akkord.protocol.metrics;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** All that the data path of one node counts. Any thread; who counts takes no lock. */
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

    /** Of all topics, also of those that are forgotten: it never goes back. */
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
