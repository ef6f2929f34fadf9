package akkord.protocol.schemas.limits;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;
import java.lang.management.ManagementFactory;

/** Counts the work of one check or comparison, so that no schema or payload can keep a thread busy. Used by one thread. */
public final class Steps {

    /** Ordinary schemas need less than two. */
    private static final int STEPS_PER_BYTE = 16;

    /** Ordinary payloads end before the clock is read at all. */
    private static final int STEPS_BETWEEN_CLOCK_READINGS = 1024;

    /** A limit is reached. Not an {@link InvalidPayloadException}, so that no search for a union's branch swallows it. */
    public static final class Exhausted extends RuntimeException {
        private Exhausted(String message) {
            super(message, null, false, false);
        }
    }

    private final SchemaLimits limits;
    private long left;
    private long nextCheckAt;
    private long firstCpuNanos = -1;

    /** @param payloadBytes 0 for a comparison of schemas */
    public Steps(SchemaLimits limits, int payloadBytes) {
        this.limits = limits;
        this.left = limits.stepsMax() + (long) STEPS_PER_BYTE * payloadBytes;
        this.nextCheckAt = Math.max(0, left - STEPS_BETWEEN_CLOCK_READINGS);
    }

    /** Unlike the time of day, it does not pass while the machine is busy with other work. */
    public static long threadCpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    public void take() {
        take(1);
    }

    public void take(int steps) {
        left -= steps;
        if (left < nextCheckAt) check();
    }

    private void check() {
        if (left < 0)
            throw new Exhausted("takes too many steps; " + SchemaLimits.limit("max-steps", limits.stepsMax()));
        nextCheckAt = Math.max(0, left - STEPS_BETWEEN_CLOCK_READINGS);
        long now = threadCpuNanos();
        if (firstCpuNanos < 0) firstCpuNanos = now;
        if (now - firstCpuNanos > limits.cpuTimeMax().toNanos())
            throw new Exhausted("takes more than " + limits.cpuTimeMax().toMillis() + " ms of CPU time ("
                    + SchemaLimits.PATH + ".max-cpu-time)");
    }
}
