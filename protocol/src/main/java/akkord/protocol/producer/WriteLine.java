package akkord.protocol.producer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The writes that wait for one partition. They leave in their order, in batches; a batch that is refused because of a record leaves
 * again in halves, until the write with that record is alone. Not thread-safe.
 *
 * @param <W> a write, whose records stay together
 */
public final class WriteLine<W> {

    private record Sized<W>(W write, long bytes) {}

    private final long batchBytesMax;
    private final Deque<List<W>> halves = new ArrayDeque<>(0);
    private final Deque<Sized<W>> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** @param batchBytesMax a larger write is a batch of its own */
    public WriteLine(long batchBytesMax) {
        this.batchBytesMax = batchBytesMax;
    }

    public void add(W write, long bytes) {
        waiting.add(new Sized<>(write, bytes));
        waitingBytes += bytes;
    }

    /** Whether a further write could join the next batch. */
    public boolean hasRoom() {
        return halves.isEmpty() && waitingBytes < batchBytesMax;
    }

    /** Takes the next batch, once the last one has its result. It is empty if nothing waits. */
    public List<W> next() {
        if (!halves.isEmpty()) return halves.remove();
        List<W> batch = new ArrayList<>();
        for (long bytes = 0; !waiting.isEmpty(); batch.add(waiting.remove().write)) {
            bytes += waiting.element().bytes;
            if (!batch.isEmpty() && bytes > batchBytesMax) break;
            waitingBytes -= waiting.element().bytes;
        }
        return batch;
    }

    /** Takes back a batch that was refused because of a record, and returns the write that has failed, if that is known now. */
    public List<W> refused(List<W> batch) {
        if (batch.size() == 1) return batch;
        halves.addFirst(batch.subList(batch.size() / 2, batch.size()));
        halves.addFirst(batch.subList(0, batch.size() / 2));
        return List.of();
    }

    /** Takes back the last writes of a batch, which become the next batch. */
    public void postpone(List<W> rest) {
        halves.addFirst(List.copyOf(rest));
    }

    /** Returns the batch, followed by all writes that were waiting. */
    public List<W> abandon(List<W> batch) {
        List<W> all = new ArrayList<>(batch);
        for (List<W> more = next(); !more.isEmpty(); more = next()) all.addAll(more);
        return all;
    }
}
