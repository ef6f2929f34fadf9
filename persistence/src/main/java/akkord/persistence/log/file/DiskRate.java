package akkord.persistence.log.file;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the bytes per second of background disk work, so that it does not slow down producers and consumers. A caller
 * takes its bytes before the I/O, and blocks while earlier I/O exceeds the rate. All users of an instance share its
 * rate. Thread-safe.
 */
public final class DiskRate implements AutoCloseable {

    /** The longest sleep, which bounds the delay in noticing a new rate or a close. */
    private static final long PAUSE_NANOS_MAX = 100_000_000;

    private static final double NANOS_PER_SECOND = 1e9;

    /** Returns after about so many nanoseconds. */
    @FunctionalInterface
    public interface Pause {
        void sleep(long nanos) throws InterruptedException;
    }

    private final DoubleSupplier bytesPerSecond;
    private final LongSupplier nanoClock;
    private final Pause pause;
    private long lookedAtNanos;
    /** The bytes taken that the elapsed time has not paid off yet. */
    private double debt;

    private volatile boolean closed;

    /**
     * @param bytesPerSecond read on each use, so that a change takes effect at once; 0 blocks callers until it changes
     */
    public DiskRate(DoubleSupplier bytesPerSecond, LongSupplier nanoClock, Pause pause) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.pause = pause;
        this.lookedAtNanos = nanoClock.getAsLong();
    }

    /** Uses the system's clock and sleep. */
    public static DiskRate of(DoubleSupplier bytesPerSecond) {
        return new DiskRate(bytesPerSecond, System::nanoTime, TimeUnit.NANOSECONDS::sleep);
    }

    /**
     * Blocks until {@code bytes} may be read or written. Take a few hundred kilobytes at a time.
     *
     * @throws InterruptedIOException if the limiter was closed or the thread interrupted; abandon the work
     */
    public void take(long bytes) throws InterruptedIOException {
        try {
            for (long nanos = taken(bytes); nanos > 0; nanos = taken(bytes))
                pause.sleep(Math.min(nanos, PAUSE_NANOS_MAX));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while it waited for the disk's turn");
        }
    }

    /** Takes the bytes and returns 0, or returns the nanoseconds to wait. */
    private synchronized long taken(long bytes) throws InterruptedIOException {
        if (closed) throw new InterruptedIOException("work in the background has ended");
        double rate = bytesPerSecond.getAsDouble();
        long now = nanoClock.getAsLong();
        debt = Math.max(0, debt - (now - lookedAtNanos) / NANOS_PER_SECOND * rate);
        lookedAtNanos = now;
        if (debt > 0) return Math.max(1, (long) (debt / rate * NANOS_PER_SECOND));
        debt = bytes;
        return 0;
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Fails current and later calls of {@link #take}. Interrupts no thread, since that would close shared file
     * channels.
     */
    @Override
    public void close() {
        closed = true;
    }
}
