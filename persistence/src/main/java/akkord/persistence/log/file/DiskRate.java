package akkord.persistence.log.file;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Bounds how many bytes a second work in the background reads and writes, so that producers and consumers do not notice it.
 * Who is about to move some tells first, and is held back as long as what was moved before is more than the rate allows. Who
 * shares one shares its rate. Any thread.
 */
public final class DiskRate implements AutoCloseable {

    /** So long a change of the rate, or the end, may go unnoticed. */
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
    /** Bytes moved that the time since then has not made up for yet. */
    private double debt;

    private volatile boolean closed;

    /** @param bytesPerSecond asked each time, so that a change takes effect at once; 0: nobody goes on until it changes */
    public DiskRate(DoubleSupplier bytesPerSecond, LongSupplier nanoClock, Pause pause) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.pause = pause;
        this.lookedAtNanos = nanoClock.getAsLong();
    }

    /** By the clock and the sleep of this machine. */
    public static DiskRate of(DoubleSupplier bytesPerSecond) {
        return new DiskRate(bytesPerSecond, System::nanoTime, TimeUnit.NANOSECONDS::sleep);
    }

    /**
     * Returns when {@code bytes} may be read or written. Take them in parts of some hundred kilobytes.
     *
     * @throws InterruptedIOException this was closed, or the thread interrupted: the work is to be given up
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

    /** 0 if the bytes are taken; else how long nobody may take any. */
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

    /** Who waits, or comes later, is told to give up. Not by interrupting, which would close files that others use. */
    @Override
    public void close() {
        closed = true;
    }
}
