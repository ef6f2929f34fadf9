package akkord.protocol.quota;

import java.util.OptionalLong;

/**
 * What has been used of one quota. It drains at the quota's rate, and whoever has filled it above the burst pauses until it is down
 * to that. Over a long time this gives the same pauses as Kafka's sampled rates do (KIP-13, KIP-599). Any thread.
 */
final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;
    /** What {@code throttle_time_ms} can say. */
    private static final double PAUSE_NANOS_MAX = Integer.MAX_VALUE * 1e6;

    private final double burstSeconds;
    private double used;
    private long drainedAtNanos;

    /** @param burstSeconds so many seconds' worth may be used at once after a rest */
    TokenBucket(double burstSeconds, long nowNanos) {
        this.burstSeconds = burstSeconds;
        this.drainedAtNanos = nowNanos;
    }

    /** @return the pause that is due after this, in nanoseconds */
    synchronized long use(double amount, double perSecond, long nowNanos) {
        // threads read the clock before they come here, so it may seem to go back
        long passedNanos = Math.max(0, nowNanos - drainedAtNanos);
        drainedAtNanos += passedNanos;
        used = Math.max(0, used - perSecond * passedNanos / NANOS_PER_SECOND) + amount;
        double excess = used - perSecond * burstSeconds;
        return excess <= 0 ? 0 : (long) Math.min(PAUSE_NANOS_MAX, Math.ceil(excess / perSecond * NANOS_PER_SECOND));
    }

    /** The same, but nothing is used if the pause would be longer than {@code pauseNanosMax}. */
    synchronized OptionalLong useWithin(long pauseNanosMax, double amount, double perSecond, long nowNanos) {
        long pauseNanos = use(amount, perSecond, nowNanos);
        if (pauseNanos <= pauseNanosMax) return OptionalLong.of(pauseNanos);
        used -= amount;
        return OptionalLong.empty();
    }
}
