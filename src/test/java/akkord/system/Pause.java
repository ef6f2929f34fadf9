package akkord.system;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Lets time pass, for the length of a fault or the pace of a load. To wait for a result, use {@link Eventually}. */
public final class Pause {

    private Pause() {}

    public static void of(Duration time) {
        ofNanos(time.toNanos());
    }

    public static void ofNanos(long nanos) {
        long end = System.nanoTime() + nanos;
        // A permit that an earlier wait has left ends the first parking at once.
        for (long left = nanos; left > 0 && !Thread.currentThread().isInterrupted(); left = end - System.nanoTime())
            LockSupport.parkNanos(left);
    }
}
