package akkord.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A deadline on the monotonic clock. Very long durations do not overflow. */
record Deadline(long startNanos, long lengthNanos) {

    static Deadline after(Duration length) {
        return new Deadline(System.nanoTime(), Math.max(0, TimeUnit.NANOSECONDS.convert(length)));
    }

    long leftNanos() {
        return lengthNanos - (System.nanoTime() - startNanos);
    }

    boolean isOver() {
        return leftNanos() <= 0;
    }
}
