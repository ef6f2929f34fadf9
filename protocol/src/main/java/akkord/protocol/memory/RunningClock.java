package akkord.protocol.memory;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the time in which the node runs, so that a pause of its process does not make its clients look stalled. The clock stops when a
 * tick is overdue, and goes on at the next one.
 */
final class RunningClock {

    private record Tick(long realNanos, long runningNanos) {}

    private final LongSupplier nanoTime;
    private final long gapNanosMax;
    private volatile Tick last;

    /** @param gapMax the most time that counts between two ticks */
    RunningClock(LongSupplier nanoTime, Duration gapMax) {
        this.nanoTime = nanoTime;
        gapNanosMax = gapMax.toNanos();
        last = new Tick(nanoTime.getAsLong(), 0);
    }

    /** Any thread. */
    long nanos() {
        return now().runningNanos();
    }

    /** One thread at a time. */
    void tick() {
        last = now();
    }

    private Tick now() {
        Tick before = last;
        long realNanos = nanoTime.getAsLong();
        return new Tick(realNanos, before.runningNanos() + Math.min(gapNanosMax, realNanos - before.realNanos()));
    }
}
