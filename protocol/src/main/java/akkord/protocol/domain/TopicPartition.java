package akkord.protocol.domain;

/**
 * One partition of a topic, by the topic's name. The hash codes of topics with similar names collide, so hash maps need
 * the order to find a key quickly.
 */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    /** As the log and its folders spell it: {@code <topic>-<partition>}. */
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
