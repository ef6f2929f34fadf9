package akkord.actors.partition.fetch;

import akkord.protocol.partition.PendingFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches that wait for records of one replica. Fetches completed elsewhere (by another partition or a timeout) are
 * removed at the next scan, or when the list has doubled since the last one. So an idle partition does no work for them
 * and retains only a few.
 */
final class FetchWaiters {

    private static final Logger LOG = LoggerFactory.getLogger(FetchWaiters.class);

    private static final int KEPT_UNSEEN = 16;

    private final int waitersMax;
    private final List<PendingFetch> waiting = new ArrayList<>();
    private int walkAt = KEPT_UNSEEN;

    FetchWaiters(int waitersMax) {
        this.waitersMax = waitersMax;
    }

    /** Adds a fetch that has seen the current offset. If too many are waiting, completes it at once. */
    void add(PendingFetch fetch) {
        if (waiting.size() >= walkAt) forgetDone();
        if (waiting.size() >= waitersMax) tell(fetch, PendingFetch::complete);
        else if (!fetch.isDone()) waiting.add(fetch);
    }

    void complete(PendingFetch fetch) {
        tell(fetch, PendingFetch::complete);
    }

    /** Adds a fetch that has missed the last {@code bytes}, and credits them to it. */
    void addBehind(PendingFetch fetch, long bytes) {
        tell(fetch, behind -> offer(behind, bytes));
        add(fetch);
    }

    /** {@code bytes} more have become readable. */
    void offer(long bytes) {
        if (waiting.isEmpty()) return;
        waiting.forEach(fetch -> tell(fetch, waiter -> offer(waiter, bytes)));
        forgetDone();
    }

    /** Completes all fetches, so that they read the replica's state again. */
    void completeAll() {
        waiting.forEach(this::complete);
        waiting.clear();
    }

    int size() {
        return waiting.size();
    }

    private static void offer(PendingFetch fetch, long bytes) {
        if (bytes == ReadableBytes.UNKNOWN) fetch.complete();
        else fetch.offer(bytes);
    }

    /** An exception in a fetch's callback must not affect the partition. */
    private static void tell(PendingFetch fetch, Consumer<PendingFetch> what) {
        try {
            what.accept(fetch);
        } catch (RuntimeException broken) {
            LOG.error("a waiting fetch could not be completed", broken);
        }
    }

    private void forgetDone() {
        waiting.removeIf(PendingFetch::isDone);
        walkAt = Math.max(KEPT_UNSEEN, 2 * waiting.size());
    }
}
