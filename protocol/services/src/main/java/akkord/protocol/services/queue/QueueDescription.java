package akkord.protocol.services.queue;

import akkord.protocol.queue.QueueCounts;

/** A queue with counts that include every publish and settlement that was confirmed before the request. */
public record QueueDescription(QueueInfo queue, QueueCounts counts) {}
