package akkord.client;

/** A partition of a topic, numbered from 0. */
public record TopicPartition(String topic, int partition) {}
