package akkord.protocol.time;

import java.time.Duration;

/** Pauses that double from a minimum to a maximum. It reads no clock, so cores may use it. */
public record Backoff(long minMillis, long maxMillis) {

    public static Backoff of(Duration min, Duration max) {
        return new Backoff(min.toMillis(), max.toMillis());
    }

    /** Returns the pause that follows the given one, or the first pause for 0. */
    public long after(long pauseMillis) {
        return pauseMillis > maxMillis / 2 ? maxMillis : Math.min(maxMillis, Math.max(minMillis, 2 * pauseMillis));
    }

    public Duration after(Duration pause) {
        return Duration.ofMillis(after(pause.toMillis()));
    }

    /** Returns the pause after so many failures in a row, which is at least 1 ms. */
    public long afterFailures(int count) {
        return Math.max(1, (long) Math.min(maxMillis, Math.scalb((double) Math.max(1, minMillis), count - 1)));
    }
}
