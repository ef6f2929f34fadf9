package akkord.sharding.reconcile;

import akkord.protocol.domain.TopicPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that were requested before their replicas were open, and are therefore opened next. The latest comes
 * first, so that a request for all partitions does not hold up the clients that come after it. Thread-safe.
 */
public final class RequestedPartitions {

    private final int partitionsMax;
    private final Deque<TopicPartition> requested = new ArrayDeque<>();

    /** @param partitionsMax above it the oldest request is dropped; its client retries */
    public RequestedPartitions(int partitionsMax) {
        this.partitionsMax = partitionsMax;
    }

    public synchronized void add(TopicPartition partition) {
        requested.addFirst(partition);
        if (requested.size() > partitionsMax) requested.removeLast();
    }

    /** Removes and returns the latest; null if there is none. */
    synchronized @Nullable TopicPartition take() {
        return requested.pollFirst();
    }
}
