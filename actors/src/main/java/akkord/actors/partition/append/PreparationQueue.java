package akkord.actors.partition.append;

import akkord.actors.partition.core.Preparation;
import akkord.protocol.domain.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends that need preparation, and those that arrived after them. One at a time is prepared off the partition's
 * thread, and all leave in order of arrival. Empty for a topic whose batches are stored as received. Only used on the
 * actor, except for the preparation itself.
 */
public final class PreparationQueue {

    /** @param preparation null if the append only waits for earlier ones */
    private record Place(PendingAppend append, @Nullable Preparation preparation) {}

    private final int placesMax;
    private final Deque<Place> waiting = new ArrayDeque<>(0);
    private @Nullable PendingAppend underWay;

    /** @param placesMax the maximum number of waiting appends */
    public PreparationQueue(int placesMax) {
        this.placesMax = placesMax;
    }

    public boolean isEmpty() {
        return underWay == null && waiting.isEmpty();
    }

    public boolean isFull() {
        return waiting.size() >= placesMax;
    }

    public void add(PendingAppend append, @Nullable Preparation preparation) {
        waiting.add(new Place(append, preparation));
    }

    /**
     * Ends the running preparation. Returns false if it was not for {@code append}, which has then been refused
     * already.
     */
    public boolean finishPreparation(PendingAppend append) {
        if (underWay != append) return false;
        underWay = null;
        return true;
    }

    /** Removes and returns the first append if it needs no preparation and none is running; otherwise null. */
    @Nullable
    public PendingAppend takeReady() {
        Place next = waiting.peek();
        if (underWay != null || next == null || next.preparation() != null) return null;
        return waiting.remove().append();
    }

    /**
     * Starts preparing the next append, unless a preparation is running.
     *
     * @param done called with the outcome on a thread of {@code workers}
     */
    public void prepareNext(Executor workers, long nowMillis, BiConsumer<PendingAppend, Preparation.Outcome> done) {
        Place next = waiting.peek();
        if (underWay != null || next == null || next.preparation() == null) return;
        waiting.remove();
        PendingAppend append = next.append();
        Preparation preparation = next.preparation();
        underWay = append;
        try {
            workers.execute(() -> done.accept(append, append.prepare(preparation, nowMillis)));
        } catch (RejectedExecutionException ending) {
            underWay = null;
            append.fail(ending);
            append.release();
        }
    }

    /** The append being prepared releases its own memory when the preparation ends. */
    public void refuseAll(Refusal why) {
        if (underWay != null) underWay.refuse(why);
        underWay = null;
        for (Place place : waiting) {
            place.append().refuse(why);
            place.append().release();
        }
        waiting.clear();
    }
}
