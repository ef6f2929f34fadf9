package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches concurrent writes into entries (group commit). Up to {@code inFlightMax} parts are sent without waiting for
 * each other. Entries in flight may overtake each other, so they never have a persistence id in common. While more
 * parts than that are outstanding, one entry is in flight at a time, and the next one has all that arrived meanwhile.
 * Writers often write again right after a response, so after such an entry the next one waits briefly for as many
 * parts. Thread-safe.
 *
 * @param <T> a part of an entry
 * @param <A> the response to an entry
 */
final class EntryQueue<T extends EntryQueue.Part, A> {

    private final Sender<T, A> sender;
    private final IntSupplier inFlightMax;
    private final JournalSettings.Tuning tuning;
    private final Executor gathered;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private final Set<String> idsInFlight = new HashSet<>();
    private int inFlight;
    /** An entry is sent only while fewer parts are in flight. Under load it is 1. */
    private int limit = 1;
    /** The number of parts to wait for while gathering; otherwise 0. */
    private int wanted;
    /** Counts the gathering rounds, so that the timer of an earlier round is ignored. */
    private long round;

    private boolean closed;

    /** A write that can share an entry with others. */
    interface Part {
        int sizeBytes();

        /** The id whose parts must keep their order. Needed only if several entries may be in flight. */
        default @Nullable String persistenceId() {
            return null;
        }
    }

    /** Sends entries and handles their responses. */
    interface Sender<T, A> {
        CompletableFuture<A> send(List<T> parts, int sizeBytes);

        /** Called after the next entry has been started. One of {@code answer} and {@code failure} is null. */
        void completed(List<T> parts, @Nullable A answer, @Nullable Throwable failure);
    }

    /**
     * @param inFlightMax asked after each response; 1 for one entry at a time
     * @param gathered runs a task after the delay {@code gather-max}
     */
    EntryQueue(Sender<T, A> sender, IntSupplier inFlightMax, JournalSettings.Tuning tuning, Executor gathered) {
        this.sender = sender;
        this.inFlightMax = inFlightMax;
        this.tuning = tuning;
        this.gathered = gathered;
    }

    /** Returns false if the queue is closed or already holds {@code queue-operations-max} parts. */
    boolean add(T part) {
        synchronized (this) {
            if (closed || waiting.size() >= tuning.queueOperationsMax()) return false;
            waiting.add(part);
        }
        sendDue();
        return true;
    }

    private void sendDue() {
        for (List<T> parts = takeDue(); !parts.isEmpty(); parts = takeDue()) send(parts);
    }

    private void send(List<T> parts) {
        int size = Entry.HEADER_BYTES;
        for (T part : parts) size += part.sizeBytes();
        start(parts, size).whenComplete((answer, failure) -> {
            answered(parts, inFlightMax.getAsInt());
            sendDue();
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

    /** The parts of the next entry, which count as in flight from now on; none if no entry is due. */
    private synchronized List<T> takeDue() {
        if (waiting.isEmpty() || inFlight >= limit || waiting.size() < wanted) return List.of();
        wanted = 0;
        List<T> parts = new ArrayList<>();
        int size = Entry.HEADER_BYTES;
        while (!waiting.isEmpty() && parts.size() < tuning.entryOperationsMax()) {
            T next = waiting.element();
            size += next.sizeBytes();
            if (!parts.isEmpty() && size > tuning.entryBytesMax()) break;
            if (idsInFlight.contains(next.persistenceId())) break;
            parts.add(waiting.remove());
        }
        inFlight += parts.size();
        for (T part : parts) {
            String id = part.persistenceId();
            if (id != null) idsInFlight.add(id);
        }
        return parts;
    }

    private synchronized void answered(List<T> parts, int most) {
        limit = inFlight + waiting.size() > most ? 1 : most;
        inFlight -= parts.size();
        for (T part : parts) idsInFlight.remove(part.persistenceId());
        if (parts.size() <= limit || waiting.size() >= parts.size() || closed) return;
        wanted = parts.size();
        long mine = ++round;
        gathered.execute(() -> {
            stopGathering(mine);
            sendDue();
        });
    }

    private synchronized void stopGathering(long gathering) {
        if (round == gathering) wanted = 0;
    }

    /** Rejects further parts and returns those that were not sent. */
    synchronized List<T> close() {
        closed = true;
        List<T> left = List.copyOf(waiting);
        waiting.clear();
        return left;
    }
}
