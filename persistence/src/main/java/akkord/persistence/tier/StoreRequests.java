package akkord.persistence.tier;

import akkord.persistence.store.StoreException;
import akkord.protocol.time.Backoff;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the work of a restore on several threads, and repeats a step while the store is unavailable. All methods block. */
final class StoreRequests {

    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Backoff BACKOFF = new Backoff(100, 2_000);

    /** Bounds the results that wait in memory. */
    private static final int AHEAD_MAX = 64;

    private final ExecutorService threads;

    StoreRequests(ExecutorService threads) {
        this.threads = threads;
    }

    interface Step<T, R> {
        R run(T input) throws IOException;
    }

    <T, R> R one(T input, Step<T, R> step) throws IOException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        for (long pause = BACKOFF.minMillis(); ; pause = BACKOFF.after(pause)) {
            try {
                return step.run(input);
            } catch (StoreException failed) {
                if (failed.kind() != StoreException.Kind.UNAVAILABLE
                        || threads.isShutdown()
                        || System.nanoTime() - deadline > 0) throw failed;
            }
            try {
                Thread.sleep(pause);
            } catch (InterruptedException stopping) {
                throw stopped(stopping);
            }
        }
    }

    /** The results in the order of the inputs. A step must not call this. */
    <T, R> List<R> all(List<T> inputs, Step<T, R> step) throws IOException {
        List<R> results = new ArrayList<>();
        each(inputs, step, results::add);
        return results;
    }

    /** As {@link #all}, and hands over each result on the calling thread. */
    <T, R> void each(List<T> inputs, Step<T, R> step, Consumer<R> results) throws IOException {
        Deque<Future<R>> begun = new ArrayDeque<>();
        try {
            for (T input : inputs) {
                if (begun.size() == AHEAD_MAX) results.accept(await(begun.remove()));
                begun.add(threads.submit(() -> one(input, step)));
            }
            while (!begun.isEmpty()) results.accept(await(begun.remove()));
        } finally {
            begun.forEach(unneeded -> unneeded.cancel(false));
        }
    }

    private <R> R await(Future<R> result) throws IOException {
        try {
            // A pool that is shut down drops its tasks.
            if (threads.isShutdown()) throw new IOException("the node is stopping");
            return result.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException cause) throw cause;
            throw new IllegalStateException("a step of the restore has failed", failed);
        } catch (InterruptedException stopping) {
            throw stopped(stopping);
        }
    }

    private static IOException stopped(InterruptedException stopping) {
        Thread.currentThread().interrupt();
        return new IOException("the node is stopping", stopping);
    }
}
