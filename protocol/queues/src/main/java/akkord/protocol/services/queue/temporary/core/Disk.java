package akkord.protocol.services.queue.temporary.core;

import akkord.protocol.services.queue.QueueDelivery;
import org.jspecify.annotations.Nullable;

/** Holds the messages for which a node's temporary queues have no memory. Every method may throw an UncheckedIOException. */
public interface Disk {

    /** Messages in the order in which they were added. An empty line holds no resource. */
    interface Line {

        /** Adds the message, or fails and changes nothing. */
        void add(QueueDelivery message, long expiresMillis);

        long size();

        /** Only if the line is not empty. */
        long firstId();

        long firstExpiresMillis();

        /** Removes the first message, which stays on the disk until its place is freed. */
        Place take();

        /** The first message whose id is at least {@code id}, if the ids ascend; null if there is none. */
        @Nullable
        QueueDelivery ceiling(long id);

        void clear();
    }

    /** Where a message lies that has left its line. */
    interface Place {

        QueueDelivery read();

        void free();
    }

    Line newLine();
}
