package akkord.protocol.services.queue.temporary.core;

import akkord.protocol.queue.MessageTerms;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;

/** A message in a {@link MemoryQueue}. Its mutable fields change only while it is not in {@link WaitingMessages}. */
final class StoredMessage {

    final long id;
    final long timestampMillis;
    final QueueMessage message;
    final int priority;
    final long expiresMillis;
    final long bytes;

    long dueMillis;
    boolean wasDelivered;
    int failures;

    StoredMessage(long id, long timestampMillis, QueueMessage message, MessageTerms terms) {
        this.id = id;
        this.timestampMillis = timestampMillis;
        this.message = message;
        this.priority = terms.priority();
        this.expiresMillis = terms.expiresMillis();
        this.dueMillis = terms.dueMillis();
        this.bytes = MemoryQueue.heapBytes(message);
    }

    QueueDelivery delivery() {
        return new QueueDelivery(id, timestampMillis, wasDelivered, failures, message);
    }
}
