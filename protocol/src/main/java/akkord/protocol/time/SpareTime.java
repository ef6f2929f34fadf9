package akkord.protocol.time;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Limits background work to the CPU time that other work leaves idle, since Linux ignores Java's thread priorities. A
 * thread calls it after each few milliseconds of work; several threads may share an instance.
 */
public final class SpareTime {

    /** The minimum share, so that the work progresses even on a machine that is busy for days. */
    static final double SHARE_LEAST = 0.1;

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final int processors = Runtime.getRuntime().availableProcessors();
    private long lookedNanos = System.nanoTime();
    private long workedNanos;
    private double share = 1;

    /**
     * Sleeps as long as the current CPU load requires.
     *
     * @param nanos how long the last piece of work took
     */
    public void worked(long nanos) throws InterruptedException {
        long rest = Math.min(REST_NANOS_MAX, restNanos(nanos, shareNow(nanos)));
        if (rest > 0) TimeUnit.NANOSECONDS.sleep(rest);
    }

    private synchronized double shareNow(long nanos) {
        workedNanos += nanos;
        long now = System.nanoTime();
        long passed = now - lookedNanos;
        if (passed >= LOOK_NANOS) {
            share = share(machine.getCpuLoad() * processors - (double) workedNanos / passed, processors);
            lookedNanos = now;
            workedNanos = 0;
        }
        return share;
    }

    /** The part of its time that a thread may work. @param busy processors that others use */
    static double share(double busy, int processors) {
        return Math.max(SHARE_LEAST, Math.min(1, processors - busy));
    }

    static long restNanos(long workedNanos, double share) {
        return (long) (workedNanos * (1 / share - 1));
    }
}
