package akkord.persistence.folders;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks the node's folders periodically and after a failed write. Has its own thread, since a disk may hang. */
final class FolderWatch implements AutoCloseable {

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "akkord-folder-watch");
        made.setDaemon(true);
        return made;
    });
    private final AtomicBoolean asked = new AtomicBoolean();
    private final Runnable check;

    /** @param check must not throw */
    FolderWatch(Duration interval, Runnable check) {
        this.check = check;
        thread.scheduleWithFixedDelay(check, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Schedules a check; concurrent requests share one. Thread-safe. */
    void checkSoon() {
        if (!asked.compareAndSet(false, true)) return;
        try {
            thread.execute(() -> {
                asked.set(false);
                check.run();
            });
        } catch (RejectedExecutionException closed) {
            asked.set(false);
        }
    }

    @Override
    public void close() {
        // No interrupt: it would make the running check report its folder as failed.
        thread.shutdown();
    }
}
