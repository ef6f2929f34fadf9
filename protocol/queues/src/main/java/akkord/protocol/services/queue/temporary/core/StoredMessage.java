package akkord.protocol.services.queue.temporary.core;

import akkord.protocol.queue.MessageTerms;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A message in a {@link MemoryQueue}. Its mutable fields change only while it is not in {@link WaitingMessages}. */
final class StoredMessage {

    final long id;
    final long timestampMillis;
    final int priority;
    final long expiresMillis;
    final int bodyBytes;

    /** The heap that it takes. */
    final long bytes;

    /** Has the lifetime 0, and so expires when it returns from a consumer. */
    final boolean isOnce;

    /** Where the contents are if they are not in memory. */
    final Disk.@Nullable Place place;

    long dueMillis;
    boolean wasDelivered;
    int failures;

    /** Of a message on the disk, only until its first delivery. */
    private @Nullable QueueMessage message;

    StoredMessage(QueueDelivery contents, MessageTerms terms, long expiresMillis, Disk.@Nullable Place place) {
        this.id = contents.id();
        this.timestampMillis = contents.timestampMillis();
        this.message = contents.message();
        this.priority = terms.priority();
        this.isOnce = terms.expiresMillis() == MessageTerms.UNLESS_TAKEN;
        this.expiresMillis = expiresMillis;
        this.dueMillis = terms.dueMillis();
        this.place = place;
        this.bodyBytes = contents.message().body().size();
        this.bytes = place == null ? MemoryQueue.heapBytes(contents.message()) : MemoryQueue.MESSAGE_BYTES;
    }

    QueueDelivery delivery() {
        QueueMessage contents =
                message != null ? message : Objects.requireNonNull(place).read().message();
        if (place != null) message = null;
        return new QueueDelivery(id, timestampMillis, wasDelivered, failures, contents);
    }
}
