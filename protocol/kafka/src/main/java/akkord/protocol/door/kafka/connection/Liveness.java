package akkord.protocol.door.kafka.connection;

import java.util.concurrent.TimeUnit;

/** Tracks a connection's activity and timeouts. Written by its event loop, read by any thread. */
final class Liveness {

    /** After {@code receiveTimeout}, a client that sends a request more slowly than this is disconnected. */
    private static final long SLOWEST_BYTES_PER_SECOND = 16 * 1024;

    private final ConnectionSettings settings;
    private volatile boolean ending;
    private volatile long endingSinceNanos;
    private volatile long lastActivityNanos = System.nanoTime();
    private volatile boolean insideFrame;
    private volatile long frameBeganNanos;

    Liveness(ConnectionSettings settings) {
        this.settings = settings;
    }

    void active() {
        lastActivityNanos = System.nanoTime();
    }

    long lastActivityNanos() {
        return lastActivityNanos;
    }

    /** A request is complete; the next one's timeout starts at the last read. */
    void frameEnded() {
        frameBeganNanos = lastActivityNanos;
    }

    /** Whether the client owes the rest of a request. */
    void insideFrame(boolean inside) {
        if (inside && !insideFrame) frameBeganNanos = System.nanoTime();
        insideFrame = inside;
    }

    void end() {
        endingSinceNanos = System.nanoTime();
        ending = true;
    }

    boolean isEnding() {
        return ending;
    }

    /** Whether the connection is idle for too long, or is closing and the client does not read its last responses. */
    boolean isOver(long nowNanos) {
        long idleNanos = settings.idleTimeout().toNanos();
        boolean lingers = ending
                && nowNanos - endingSinceNanos > settings.receiveTimeout().toNanos();
        return lingers || (idleNanos > 0 && nowNanos - lastActivityNanos > idleNanos);
    }

    /** Whether the current request, of which {@code bytesSoFar} have arrived, takes too long. */
    boolean isTooSlow(long nowNanos, long bytesSoFar) {
        long allowed =
                settings.receiveTimeout().toNanos() + TimeUnit.SECONDS.toNanos(bytesSoFar / SLOWEST_BYTES_PER_SECOND);
        return insideFrame && nowNanos - frameBeganNanos > allowed;
    }
}
