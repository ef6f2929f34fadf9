package akkord.protocol.metrics;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations: the count and sum of all, and quantiles of the recent ones. Recording takes no lock, reads
 * no clock and allocates nothing; the reader maintains the window. Thread-safe.
 */
public final class Durations {

    /** Eight buckets to a power of two: the middle of a bucket is within 6.3 % of all that is in it. */
    private static final int STEP_BITS = 3;

    private static final int STEPS = 1 << STEP_BITS;
    private static final long MICROS_MAX = TimeUnit.DAYS.toMicros(30);
    private static final int BUCKETS = bucket(MICROS_MAX) + 1;
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
    private final LongAdder sumMicros = new LongAdder();

    private long[] atOlderMark = new long[BUCKETS];
    private long[] atNewerMark = atOlderMark;
    private long markedNanos = System.nanoTime();

    public void record(long nanos, int times) {
        long micros = Math.min(MICROS_MAX, Math.max(0, nanos / 1000));
        counts.addAndGet(bucket(micros), times);
        sumMicros.add(micros * times);
    }

    /**
     * The quantiles cover the last one to two minutes or, if readings are rarer, the time since the previous reading.
     */
    public synchronized Summary read(long nowNanos) {
        long[] now = new long[BUCKETS];
        Arrays.setAll(now, counts::get);
        if (nowNanos - markedNanos >= WINDOW_NANOS) {
            atOlderMark = atNewerMark;
            atNewerMark = now;
            markedNanos = nowNanos;
        }
        long[] recent = new long[BUCKETS];
        Arrays.setAll(recent, bucket -> now[bucket] - atOlderMark[bucket]);
        return new Summary(Arrays.stream(now).sum(), sumMicros.sum() / 1000.0, recent);
    }

    private static int bucket(long micros) {
        int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - STEP_BITS);
        return shift * STEPS + (int) (micros >> shift);
    }

    private static double middleMillis(int bucket) {
        int shift = Math.max(0, bucket / STEPS - 1);
        long least = (long) (bucket - shift * STEPS) << shift;
        return (least + ((1L << shift) - 1) / 2.0) / 1000;
    }

    /** One reading. */
    public static final class Summary {

        private final long count;
        private final double sumMillis;
        private final long[] recent;

        private Summary(long count, double sumMillis, long[] recent) {
            this.count = count;
            this.sumMillis = sumMillis;
            this.recent = recent;
        }

        public long count() {
            return count;
        }

        public double sumMillis() {
            return sumMillis;
        }

        /** 0 if there are no recent values. */
        public double quantileMillis(double quantile) {
            long rank = Math.max(
                    1, (long) Math.ceil(quantile * Arrays.stream(recent).sum()));
            for (int bucket = 0; bucket < recent.length; bucket++) {
                rank -= recent[bucket];
                if (rank <= 0) return middleMillis(bucket);
            }
            return 0;
        }
    }
}
