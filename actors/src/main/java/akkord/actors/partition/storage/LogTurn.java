package akkord.actors.partition.storage;

import akkord.persistence.log.LogCompaction.Step;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A step of background work that changes a log, and so must run on the log's actor. Either the actor runs it or the
 * waiting thread gets an exception, never both.
 */
public final class LogTurn<T> {

    private static final int PATIENCE_SECONDS = 30;

    private final Step<T> step;
    private final AtomicBoolean decided = new AtomicBoolean();
    private final CompletableFuture<T> done = new CompletableFuture<>();

    public LogTurn(Step<T> step) {
        this.step = step;
    }

    /** Runs the step. Called by the actor while the log is open. */
    public void take(long lastStableOffset) {
        if (!decided.compareAndSet(false, true)) return;
        try {
            done.complete(step.run(lastStableOffset));
        } catch (IOException | RuntimeException failed) {
            done.completeExceptionally(failed);
        } catch (Error fatal) {
            // The error stops the actor, so the waiting thread must be notified here.
            done.completeExceptionally(fatal);
            throw fatal;
        }
    }

    /** Fails the step. Called by the actor when the log is not open. */
    public void refuse() {
        if (decided.compareAndSet(false, true)) done.completeExceptionally(new IOException("the log is not open"));
    }

    /**
     * Waits for the result on the background thread. Times out only if the step has not started, since its outcome must
     * be known.
     */
    public T await() throws IOException {
        while (true) {
            try {
                return done.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof IOException cause) throw cause;
                throw new IOException("a step of work on a log has failed", failed.getCause());
            } catch (TimeoutException | InterruptedException late) {
                if (decided.compareAndSet(false, true))
                    throw new IOException("the log's replica does not answer", late);
            }
        }
    }
}
