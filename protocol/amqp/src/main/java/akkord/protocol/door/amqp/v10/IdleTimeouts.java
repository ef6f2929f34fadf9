package akkord.protocol.door.amqp.v10;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.link.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Sends empty frames as the client's idle timeout needs, and notices a client that has gone silent. Event loop only. */
final class IdleTimeouts {

    private static final long CHECK_MILLIS_MIN = 100;

    private final Duration timeout;
    private final BooleanSupplier isPaused;
    private long lastReadNanos = System.nanoTime();
    private boolean hasWritten;
    private @Nullable Future<?> check;

    /** @param isPaused whether the node is not reading, so that silence is not the client's fault */
    IdleTimeouts(Duration timeout, BooleanSupplier isPaused) {
        this.timeout = timeout;
        this.isPaused = isPaused;
    }

    /** The specification asks to announce half of the real timeout. */
    static long announcedMillis(Duration timeout) {
        return timeout.toMillis() / 2;
    }

    /** A check sends a frame unless one was written since the last check, so the longest gap is two checks. */
    void start(EventLoop loop, long clientTimeoutMillis, Runnable sendEmptyFrame) {
        long shortest =
                clientTimeoutMillis > 0 ? Math.min(clientTimeoutMillis, timeout.toMillis()) : timeout.toMillis();
        check = loop.schedule(Duration.ofMillis(Math.max(CHECK_MILLIS_MIN, shortest / 4)), () -> {
            if (isPaused.getAsBoolean()) onRead();
            if (System.nanoTime() - lastReadNanos > timeout.toNanos())
                throw AmqpException.limit("the client has sent no frame for " + timeout.toMillis()
                        + " ms (akkord.amqp-1-0.idle-timeout)");
            if (clientTimeoutMillis > 0 && !hasWritten) sendEmptyFrame.run();
            hasWritten = false;
            start(loop, clientTimeoutMillis, sendEmptyFrame);
        });
    }

    void onRead() {
        lastReadNanos = System.nanoTime();
    }

    void onWritten() {
        hasWritten = true;
    }

    void stop() {
        if (check != null) check.cancel(false);
    }
}
