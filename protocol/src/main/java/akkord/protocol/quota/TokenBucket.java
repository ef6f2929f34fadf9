package akkord.protocol.quota;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The usage of one rate: a client quota or a replication throttle. The bucket drains at the rate, which may change at
 * any time. A caller that fills it above the burst pauses until it has drained to the burst. In the long run this gives
 * the same pauses as Kafka's sampled rates (KIP-13, KIP-599). Thread-safe.
 */
public final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    /** The largest value of {@code throttle_time_ms}. */
    private static final double PAUSE_NANOS_MAX = Integer.MAX_VALUE * 1e6;

    /** A portion is the amount that the rate allows in this time. */
    private static final long PORTION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WAIT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private final double burstSeconds;

    /** Negative while granted bytes are unused. */
    private double used;

    private long drainedAtNanos;

    /** @param burstSeconds so many seconds' worth may be used at once after a rest */
    TokenBucket(double burstSeconds, long nowNanos) {
        this.burstSeconds = burstSeconds;
        this.drainedAtNanos = nowNanos;
    }

    /** For an even flow: no more than a portion is saved up. */
    public static TokenBucket inPortions(long nowNanos) {
        return new TokenBucket(PORTION_NANOS / NANOS_PER_SECOND, nowNanos);
    }

    /** How many bytes should go at once. */
    public static int portion(long bytesPerSecond) {
        return Math.max(1, (int) (bytesPerSecond * (PORTION_NANOS / NANOS_PER_SECOND)));
    }

    /** The amount that may be used now without a pause; negative during a pause. */
    synchronized double left(double perSecond, long nowNanos) {
        // threads read the clock before they come here, so it may seem to go back
        long passedNanos = Math.max(0, nowNanos - drainedAtNanos);
        drainedAtNanos += passedNanos;
        if (used > 0) used = Math.max(0, used - perSecond * passedNanos / NANOS_PER_SECOND);
        return perSecond * burstSeconds - used;
    }

    /** @return the pause that is due after this, in nanoseconds */
    synchronized long use(double amount, double perSecond, long nowNanos) {
        double excess = amount - left(perSecond, nowNanos);
        used += amount;
        return excess <= 0 ? 0 : (long) Math.min(PAUSE_NANOS_MAX, Math.ceil(excess / perSecond * NANOS_PER_SECOND));
    }

    /** The same, but nothing is used if the pause would be longer than {@code pauseNanosMax}. */
    synchronized OptionalLong useWithin(long pauseNanosMax, double amount, double perSecond, long nowNanos) {
        long pauseNanos = use(amount, perSecond, nowNanos);
        if (pauseNanos <= pauseNanosMax) return OptionalLong.of(pauseNanos);
        used -= amount;
        return OptionalLong.empty();
    }

    /**
     * Returns 0 if a portion may be sent now, or else how long to wait before asking again. The wait is short, so that
     * a new rate applies at once.
     */
    public long waitNanos(long bytesPerSecond, long nowNanos) {
        long pauseNanos = use(0, (double) bytesPerSecond, nowNanos);
        if (bytesPerSecond == 0) return PORTION_NANOS;
        return pauseNanos == 0 ? 0 : Math.max(WAIT_NANOS_MIN, Math.min(PORTION_NANOS, pauseNanos));
    }

    /**
     * Takes the bytes even if they exceed what is left, since a batch cannot be split. The next portion waits for the
     * debt.
     */
    public synchronized void take(long bytes) {
        used += (double) bytes;
    }

    /**
     * Allows {@code bytes} in addition to the rate.
     *
     * @param savedMax limits how much this adds to the burst
     */
    public synchronized void grant(long bytes, long savedMax) {
        used = Math.max(used - (double) bytes, (double) -savedMax);
    }
}
