package akkord.persistence.folders;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notices when the check of a folder does not return. Counts ticks, not time, so a pause of the process is not taken for a hang. */
final class HangWatch implements AutoCloseable {

    private static final int TICKS = 10;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "akkord-hang-watch");
        made.setDaemon(true);
        return made;
    });
    private final Consumer<Path> listener;
    private volatile @Nullable Check running;

    private static final class Check {
        final Path folder;
        int ticks;

        Check(Path folder) {
            this.folder = folder;
        }
    }

    /**
     * @param timeout zero turns the watch off
     * @param listener gets the folder after each {@code timeout} for which its check has been running
     */
    HangWatch(Duration timeout, Consumer<Path> listener) {
        this.listener = listener;
        long tickNanos = timeout.toNanos() / TICKS;
        if (tickNanos > 0) thread.scheduleWithFixedDelay(this::tick, tickNanos, tickNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs {@link FolderCheck#trouble}. One caller at a time. */
    @Nullable
    String trouble(Path folder) {
        running = new Check(folder);
        try {
            return FolderCheck.trouble(folder);
        } finally {
            running = null;
        }
    }

    private void tick() {
        Check check = running;
        if (check != null && ++check.ticks % TICKS == 0) listener.accept(check.folder);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
