package akkord.protocol.engine.live;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The event time up to which a topic is taken to be complete. Has no clock; all times are microseconds since 1970.
 *
 * <p>It is the lateness behind the slowest partition's newest time. A partition that is read to its end and has had no usable time for the
 * idle time does not count. When all are idle, the newest time advances with the clock until the last window has closed. It is never
 * ahead of the clock, so one record from the future cannot close all windows.
 */
final class Watermark {

    static final long NONE = Long.MIN_VALUE;

    private final long lateness;
    private final long idle;
    private final long windowSize;
    private final long started;
    private final Map<Integer, Long> newest = new HashMap<>();
    private final Map<Integer, Long> heard = new HashMap<>();

    Watermark(long lateness, long idle, long windowSize, long now) {
        this.lateness = lateness;
        this.idle = idle;
        this.windowSize = windowSize;
        this.started = now;
    }

    /** @param time the newest in the partition's batch; {@link #NONE} if no record had one */
    void observe(int partition, long time, long now) {
        if (time == NONE) return;
        newest.merge(partition, time, Math::max);
        heard.put(partition, now);
    }

    long newest(int partition) {
        return newest.getOrDefault(partition, NONE);
    }

    /** How long it takes until the next partition is idle; {@link Long#MAX_VALUE} if all are. */
    long untilIdle(long now) {
        return Stream.concat(heard.values().stream(), Stream.of(started))
                .mapToLong(last -> last + idle - now)
                .filter(left -> left > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** @param isDrained whether all records of the partition are read; asked only about silent ones */
    long at(long now, int partitions, IntPredicate isDrained) {
        long slowest = Long.MAX_VALUE;
        for (int partition = 0; partition < partitions; partition++) {
            boolean isIdle = now - heard.getOrDefault(partition, started) >= idle && isDrained.test(partition);
            if (!isIdle) slowest = Math.min(slowest, newest(partition));
        }
        long time = slowest == Long.MAX_VALUE ? whileAllAreIdle(now) : slowest;
        return time == NONE ? NONE : Math.min(time, now) - lateness;
    }

    private long whileAllAreIdle(long now) {
        long latest = newest.values().stream().max(Long::compare).orElse(NONE);
        if (latest == NONE) return NONE;
        long silence = now - heard.values().stream().max(Long::compare).orElse(now);
        return latest + Math.min(silence, windowSize + lateness + LiveWindows.SESSION_STEP);
    }
}
