package akkord.protocol.balance;

import java.util.concurrent.TimeUnit;

/**
 * Keeps a flow of bytes to a rate, in small portions. A batch cannot be cut, so the bucket goes into debt, and the next portion waits
 * until that is paid. The rate may change at any time. Any thread.
 */
public final class TokenBucket {
    /** A portion is what flows in this time. Nobody waits for longer without asking again, so that a new rate holds at once. */
    private static final long PORTION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WAIT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final double NANOS_PER_SECOND = 1e9;

    private double tokens;
    private long filledNanos;

    public TokenBucket(long nowNanos) {
        this.filledNanos = nowNanos;
    }

    /** How many bytes should go at once. */
    public static int portion(long bytesPerSecond) {
        return Math.max(1, (int) (bytesPerSecond * (PORTION_NANOS / NANOS_PER_SECOND)));
    }

    /** 0: a portion may go now; else when to ask again. */
    public synchronized long waitNanos(long bytesPerSecond, long nowNanos) {
        long passedNanos = Math.max(0, nowNanos - filledNanos);
        filledNanos += passedNanos;
        if (bytesPerSecond == 0) return PORTION_NANOS;
        double bytesPerNano = bytesPerSecond / NANOS_PER_SECOND;
        tokens = Math.max(tokens, Math.min(portion(bytesPerSecond), tokens + passedNanos * bytesPerNano));
        if (tokens >= 0) return 0;
        return Math.max(WAIT_NANOS_MIN, Math.min(PORTION_NANOS, (long) (-tokens / bytesPerNano)));
    }

    public synchronized void take(long bytes) {
        tokens -= (double) bytes;
    }

    /**
     * So many may go besides the rate.
     *
     * @param savedMax bounds the burst that can come of it
     */
    public synchronized void grant(long bytes, long savedMax) {
        tokens = Math.min(tokens + bytes, (double) savedMax);
    }
}
