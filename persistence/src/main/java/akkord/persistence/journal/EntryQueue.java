package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Batches concurrent writes into entries (group commit). One entry is in flight at a time, so writes keep their order
 * and one fsync covers all that arrived meanwhile. Writers often write again right after a response, so after an entry
 * of several writes the next entry waits briefly for as many. Thread-safe.
 *
 * @param <T> a part of an entry
 * @param <A> the response to an entry
 */
final class EntryQueue<T extends EntryQueue.Part, A> {

    private final Sender<T, A> sender;
    private final JournalSettings.Tuning tuning;
    private final Executor gathered;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private State state = State.IDLE;
    /** The number of parts to wait for while gathering. */
    private int wanted;
    /** Counts the gathering rounds, so that the timer of an earlier round is ignored. */
    private long round;

    private boolean closed;

    private enum State {
        IDLE,
        GATHERING,
        IN_FLIGHT
    }

    /** A write that can share an entry with others. */
    interface Part {
        int sizeBytes();
    }

    /** Sends entries and handles their responses. */
    interface Sender<T, A> {
        CompletableFuture<A> send(List<T> parts, int sizeBytes);

        /** Called after the next entry has been started. One of {@code answer} and {@code failure} is null. */
        void completed(List<T> parts, @Nullable A answer, @Nullable Throwable failure);
    }

    /** @param gathered runs a task after the delay {@code gather-max} */
    EntryQueue(Sender<T, A> sender, JournalSettings.Tuning tuning, Executor gathered) {
        this.sender = sender;
        this.tuning = tuning;
        this.gathered = gathered;
    }

    /** Returns false if the queue is closed or already holds {@code queue-operations-max} parts. */
    boolean add(T part) {
        synchronized (this) {
            if (closed || waiting.size() >= tuning.queueOperationsMax()) return false;
            waiting.add(part);
            if (state == State.IN_FLIGHT || (state == State.GATHERING && waiting.size() < wanted)) return true;
            state = State.IN_FLIGHT;
        }
        sendNext();
        return true;
    }

    private void sendNext() {
        List<T> parts = new ArrayList<>();
        int size = take(parts);
        if (parts.isEmpty()) return;
        start(parts, size).whenComplete((answer, failure) -> {
            if (!gatherMore(parts.size())) sendNext();
            sender.completed(parts, answer, failure);
        });
    }

    /** Turns an exception into a failed future, so that one entry cannot stall the queue. */
    private CompletableFuture<A> start(List<T> parts, int size) {
        try {
            return sender.send(parts, size);
        } catch (RuntimeException unexpected) {
            return CompletableFuture.failedFuture(unexpected);
        }
    }

    /** Whether the next entry waits for more parts, after an entry that had {@code served} parts. */
    private synchronized boolean gatherMore(int served) {
        if (served <= 1 || waiting.size() >= served || closed) return false;
        state = State.GATHERING;
        wanted = served;
        long mine = ++round;
        gathered.execute(() -> {
            if (isStillGathering(mine)) sendNext();
        });
        return true;
    }

    private synchronized boolean isStillGathering(long gathering) {
        if (state != State.GATHERING || round != gathering) return false;
        state = State.IN_FLIGHT;
        return true;
    }

    private synchronized int take(List<T> parts) {
        int size = Entry.HEADER_BYTES;
        while (!waiting.isEmpty() && parts.size() < tuning.entryOperationsMax()) {
            int next = waiting.peek().sizeBytes();
            if (!parts.isEmpty() && size + next > tuning.entryBytesMax()) break;
            parts.add(waiting.remove());
            size += next;
        }
        if (parts.isEmpty()) state = State.IDLE;
        return size;
    }

    /** Rejects further parts and returns those that were not sent. */
    synchronized List<T> close() {
        closed = true;
        List<T> left = List.copyOf(waiting);
        waiting.clear();
        return left;
    }
}
