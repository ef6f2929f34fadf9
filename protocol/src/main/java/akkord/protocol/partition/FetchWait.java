package akkord.protocol.partition;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The wait of a fetch that has found too little data. When there may be enough, the fetch reads again, and keeps
 * waiting if there is not, until it times out or is cancelled. For one reader at a time; any thread may wake or end it.
 */
public final class FetchWait {

    /**
     * How many fruitless wake-ups in a row are followed by an immediate retry. More mean contention, so the fetch then
     * pauses first.
     */
    public static final int IN_VAIN_MAX = 3;

    /** No timeout. */
    public static final long FOREVER = Long.MAX_VALUE;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Runnable NOTHING = () -> {};

    private final Executor reader;
    private final Timer timer;
    private final long beganNanos = System.nanoTime();
    private final long atMostNanos;
    private volatile boolean ended;
    private volatile @Nullable PendingFetch pending;
    private Runnable cancelTimer = NOTHING;
    private int waits;

    /** Runs something later. */
    public interface Timer {

        /** @return a task that cancels {@code action} */
        Runnable after(long nanos, Runnable action);
    }

    /** @param reader the executor on which the fetch reads again */
    public FetchWait(Executor reader, Timer timer, long atMostNanos) {
        this.reader = reader;
        this.timer = timer;
        this.atMostNanos = atMostNanos;
    }

    /** Whether the fetch should respond now with the data that it has. */
    public boolean isOver() {
        return ended || leftNanos() == 0;
    }

    public long leftNanos() {
        if (atMostNanos == FOREVER) return FOREVER;
        return Math.max(0, beganNanos + atMostNanos - System.nanoTime());
    }

    /**
     * Waits for more data.
     *
     * @param bytes the number of further bytes that would be enough
     * @param partitions registers the pending fetch with the partitions that were read, which offer it all data since
     *     that read
     * @param readAgain runs once, on the reader
     */
    public void forMore(long bytes, Consumer<PendingFetch> partitions, Runnable readAgain) {
        PendingFetch next = new PendingFetch(
                bytes,
                () -> reader.execute(() -> {
                    cancelTimer.run();
                    readAgain.run();
                }));
        cancelTimer = atMostNanos == FOREVER ? NOTHING : timer.after(leftNanos(), this::end);
        pending = next;
        if (ended) next.complete();
        else if (++waits <= IN_VAIN_MAX) partitions.accept(next);
        else
            timer.after(PAUSE_NANOS, () -> {
                if (!next.isDone()) partitions.accept(next);
            });
    }

    /** Call when a read has found enough. Resets the count of fruitless wake-ups. */
    public void found() {
        waits = 0;
    }

    /** Wakes the fetch for a reason other than new data in its partitions. */
    public void wake() {
        PendingFetch present = pending;
        if (present != null) present.complete();
    }

    /** Ends the wait, on timeout or cancellation. */
    public void end() {
        ended = true;
        wake();
    }
}
