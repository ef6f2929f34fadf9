package akkord.sharding.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs a start action once, on first use. Starting the shard regions of groups costs some tenths of a second of CPU
 * time, and an empty node does not need them. Thread-safe.
 */
public final class FirstUse {

    private final Runnable start;
    private volatile @Nullable CompletableFuture<Void> begun;

    /** @param start may block; if it fails, the next {@link #begin} retries it */
    public FirstUse(Runnable start) {
        this.start = start;
    }

    boolean isStarted() {
        CompletableFuture<Void> now = begun;
        return now != null && now.isDone() && !now.isCompletedExceptionally();
    }

    /** Runs the start action if necessary, and completes when it has finished. */
    public synchronized CompletionStage<Void> begin() {
        CompletableFuture<Void> now = begun;
        if (now == null || now.isCompletedExceptionally()) {
            now = CompletableFuture.runAsync(start, FirstUse::runOnNewThread);
            begun = now;
        }
        return now;
    }

    private static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "akkord-groups-start");
        thread.setDaemon(true);
        thread.start();
    }
}
