package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicId;

/** A subscribed topic, as it was when a target assignment was computed. */
public record SubscribedTopic(String name, TopicId id, int partitions) {}
