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

    /** Has the lifetime 0, and so expires when it returns from a consumer. */
    final boolean isOnce;

    long dueMillis;
    boolean wasDelivered;
    int failures;

    StoredMessage(long id, long timestampMillis, QueueMessage message, MessageTerms terms, boolean hasConsumer) {
        this.id = id;
        this.timestampMillis = timestampMillis;
        this.message = message;
        this.priority = terms.priority();
        this.isOnce = terms.expiresMillis() == MessageTerms.UNLESS_TAKEN;
        this.expiresMillis = isOnce
                ? MessageTerms.takenByMillis(terms.dueMillis(), hasConsumer, timestampMillis)
                : terms.expiresMillis();
        this.dueMillis = terms.dueMillis();
        this.bytes = MemoryQueue.heapBytes(message);
    }

    QueueDelivery delivery() {
        return new QueueDelivery(id, timestampMillis, wasDelivered, failures, message);
    }
}
