package akkord.protocol.domain;

/** One partition of a topic, by the topic's name. Ordered by both, so that hash tables stay fast when hash codes collide. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    /**
     * A record's own hash codes of {@code topic1} and {@code topic2} are 31 apart, so topics with more partitions would
     * collide. This scatters each run of 16 partitions.
     */
    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + (partition & 15) + (partition >>> 4) * 0x9E3779B9;
    }

    /** As the log and its folders spell it: {@code <topic>-<partition>}. */
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
