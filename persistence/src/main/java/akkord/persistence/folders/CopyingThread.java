package akkord.persistence.folders;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The single thread that runs the tasks of a node's log moves, in order. It exits when idle. */
final class CopyingThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CopyingThread.class);
    private static final int IDLE_SECONDS = 5;

    /** Long enough for the running move to finish a flush. */
    private static final int END_SECONDS_MAX = 10;

    private final ExecutorService thread;

    CopyingThread() {
        ThreadPoolExecutor single =
                new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread made = new Thread(task, "akkord-log-moves");
                    made.setDaemon(true);
                    return made;
                });
        single.allowCoreThreadTimeOut(true);
        this.thread = single;
    }

    /** A task whose failure is only logged. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException;
    }

    void run(String what, Task task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (IOException | RuntimeException trouble) {
                    LOG.warn("{} failed; the next start does it", what, trouble);
                }
            });
        } catch (RejectedExecutionException closed) {
            LOG.debug("{} is left to the next start", what);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS))
                LOG.warn("a log is still being copied to another folder");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
