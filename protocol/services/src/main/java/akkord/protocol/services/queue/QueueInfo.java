package akkord.protocol.services.queue;

import akkord.protocol.queue.QueueOptions;

/** A queue's definition. @param topic the topic that stores the messages; empty for a temporary queue */
public record QueueInfo(String name, String topic, QueueOptions options) {}
