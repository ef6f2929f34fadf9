package akkord.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The queue between the callers of {@code send} and the sender thread, bounded in bytes. Thread-safe. */
final class SendBuffer {

    private static final long BYTES_MAX = 32L << 20;

    /** The size limit of a round. A larger record is sent alone. */
    private static final long ROUND_BYTES_MAX = 1L << 20;

    private final Deque<PendingRecord> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long added;
    private long completed;
    private boolean closed;

    synchronized void awaitRoom() throws InterruptedException {
        while (waitingBytes >= BYTES_MAX && !closed) wait();
    }

    synchronized void add(PendingRecord record) {
        if (closed) throw new IllegalStateException("This producer is closed.");
        if (waiting.isEmpty()) notifyAll();
        waiting.add(record);
        waitingBytes += record.bytes();
        added++;
    }

    /** Waits for a record, then takes the oldest ones. Returns none when the buffer is closed and empty. */
    synchronized List<PendingRecord> nextRound() throws InterruptedException {
        while (waiting.isEmpty() && !closed) wait();
        return take(ROUND_BYTES_MAX);
    }

    synchronized List<PendingRecord> takeAll() {
        return take(Long.MAX_VALUE);
    }

    private List<PendingRecord> take(long bytesMax) {
        List<PendingRecord> taken = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty()
                && (taken.isEmpty() || bytes + waiting.element().bytes() <= bytesMax)) {
            bytes += waiting.element().bytes();
            taken.add(waiting.remove());
        }
        waitingBytes -= bytes;
        notifyAll();
        return taken;
    }

    /** Counts records that were taken and are now written or failed. */
    synchronized void completed(int records) {
        completed += records;
        notifyAll();
    }

    /** Waits for the records added so far, not for those that other threads add meanwhile. */
    synchronized void awaitCompleted() throws InterruptedException {
        long wanted = added;
        while (completed < wanted) wait();
    }

    synchronized void close() {
        closed = true;
        notifyAll();
    }
}
