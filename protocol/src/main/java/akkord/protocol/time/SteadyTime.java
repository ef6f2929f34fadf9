package akkord.protocol.time;

import java.util.concurrent.TimeUnit;

/**
 * A monotonic clock for pauses and deadlines, so that setting the machine's clock neither lengthens nor shortens them.
 * Record timestamps use the wall clock instead.
 */
public final class SteadyTime {

    private static final long BEGAN_MILLIS = System.currentTimeMillis();
    private static final long BEGAN_NANOS = System.nanoTime();

    private SteadyTime() {}

    /**
     * The wall-clock time at the start of the process plus the milliseconds elapsed since. Comparable within this
     * process only.
     */
    public static long millis() {
        return BEGAN_MILLIS + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - BEGAN_NANOS);
    }
}
