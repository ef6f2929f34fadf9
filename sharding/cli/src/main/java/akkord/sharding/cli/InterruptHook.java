package akkord.sharding.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends a command gracefully on Ctrl-C or SIGTERM: the shutdown hook signals the command to stop and waits a limited
 * time for it. Close the hook when the command is done.
 */
public final class InterruptHook implements AutoCloseable {

    private static final long WAIT_SECONDS_MAX = 5;

    private final CountDownLatch done;
    private final Thread hook;

    private InterruptHook(CountDownLatch done, Runnable action) {
        this.done = done;
        hook = new Thread(action, "interrupt");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** @param stop tells the command to stop; called on another thread, once at most */
    public static InterruptHook calls(Runnable stop) {
        CountDownLatch done = new CountDownLatch(1);
        return new InterruptHook(done, () -> {
            stop.run();
            awaitDone(done);
        });
    }

    /** @param ending does all remaining cleanup, for a command that cannot be interrupted */
    public static InterruptHook runs(Runnable ending) {
        return new InterruptHook(new CountDownLatch(0), ending);
    }

    @Override
    public void close() {
        done.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException already) {
            // The JVM is ending: the hook is running and has just been released.
            return;
        }
    }

    private static void awaitDone(CountDownLatch done) {
        try {
            if (!done.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS))
                System.err.println("akkord: gave up waiting for the command to end.");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
