package akkord.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The end of a wait, by the monotonic clock. A wait of any length may be asked for. */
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
