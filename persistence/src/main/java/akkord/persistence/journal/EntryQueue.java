package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Makes entries of what many want written; one is on its way at a time, so everything keeps the order in which it came, and
 * one fsync serves all that came meanwhile. Those who were answered often want more written at once: after an entry that
 * served several, the next one waits a moment for as many. Any thread.
 *
 * @param <T> what an entry is made of
 * @param <A> the answer to an entry
 */
final class EntryQueue<T extends EntryQueue.Part, A> {

    private final Journey<T, A> journey;
    private final JournalSettings.Tuning tuning;
    private final Executor gathered;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private State state = State.IDLE;
    /** How many are waited for while gathering. */
    private int wanted;
    /** Ends with each entry; a timer of an earlier one does nothing. */
    private long round;

    private boolean closed;

    private enum State {
        IDLE,
        GATHERING,
        ON_ITS_WAY
    }

    /** What shares entries with others. */
    interface Part {
        int sizeBytes();
    }

    /** How an entry is brought where it belongs. */
    interface Journey<T, A> {
        CompletableFuture<A> send(List<T> parts, int sizeBytes);

        /** Called when the next entry is on its way; one of {@code answer} and {@code failure} is null. */
        void arrived(List<T> parts, @Nullable A answer, @Nullable Throwable failure);
    }

    /** @param gathered runs what it is given when {@code gather-max} is over */
    EntryQueue(Journey<T, A> journey, JournalSettings.Tuning tuning, Executor gathered) {
        this.journey = journey;
        this.tuning = tuning;
        this.gathered = gathered;
    }

    /** False when it is not taken: after {@link #close}, or when {@code queue-operations-max} wait. */
    boolean add(T part) {
        synchronized (this) {
            if (closed || waiting.size() >= tuning.queueOperationsMax()) return false;
            waiting.add(part);
            if (state == State.ON_ITS_WAY || (state == State.GATHERING && waiting.size() < wanted)) return true;
            state = State.ON_ITS_WAY;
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
            journey.arrived(parts, answer, failure);
        });
    }

    /** Nothing that goes wrong with one entry may keep the next ones from their way. */
    private CompletableFuture<A> start(List<T> parts, int size) {
        try {
            return journey.send(parts, size);
        } catch (RuntimeException unexpected) {
            return CompletableFuture.failedFuture(unexpected);
        }
    }

    /** Whether the next entry waits for more, after one that served so many. */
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
        state = State.ON_ITS_WAY;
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

    /** Takes nothing more; returns what was not sent. */
    synchronized List<T> close() {
        closed = true;
        List<T> left = List.copyOf(waiting);
        waiting.clear();
        return left;
    }
}
