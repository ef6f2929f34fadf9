package akkord.persistence.log;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.time.SpareTime;
import com.typesafe.config.Config;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Builds the key filters of segments, one at a time, on a thread that uses only spare CPU time and a limited disk rate.
 * Covers old logs too, and replaces filters that are lost or stale. The filter of an active segment is extended
 * periodically.
 */
public final class KeyFilters implements AutoCloseable {

    /** Existing filters are checked again after this many rounds, in case one was lost. */
    private static final int LOOKS_TRUSTED = 100;

    /** The segment bytes in one filter section: a few milliseconds to read. */
    private static final int SECTION_BYTES = 4 << 20;

    /** How far the filter of an active segment may lag behind it. */
    private static final int MISSING_BYTES_MAX = 64 << 20;

    private static final Duration END_WITHIN = Duration.ofSeconds(5);

    private final Supplier<? extends Collection<PartitionLog>> logs;
    private final Duration lookEvery;
    private final DiskRate rate;
    private final SpareTime spareTime = new SpareTime();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "akkord-key-filters");
    /** The position up to which each segment has been processed. A segment may be truncated and grow again. */
    private final Map<Segment, Integer> done = new WeakHashMap<>();

    private long workSinceNanos;

    KeyFilters(Supplier<? extends Collection<PartitionLog>> logs, Duration lookEvery, DiskRate rate) {
        this.logs = logs;
        this.lookEvery = lookEvery;
        this.rate = rate;
        thread.setDaemon(true);
    }

    /** Starts the thread, unless {@code akkord.log.key-filters} disables it. */
    public static KeyFilters start(Supplier<? extends Collection<PartitionLog>> logs, Config config) {
        Config settings = config.getConfig("akkord.log.key-filters");
        long bytesPerSecond = settings.getBytes("read-rate");
        KeyFilters filters =
                new KeyFilters(logs, settings.getDuration("look-every"), DiskRate.of(() -> bytesPerSecond));
        if (settings.getBoolean("enabled")) filters.thread.start();
        return filters;
    }

    private void run() {
        try {
            for (int looks = 1; !closing.await(lookEvery.toMillis(), TimeUnit.MILLISECONDS); looks++) {
                if (looks % LOOKS_TRUSTED == 0) done.clear();
                makeAll();
            }
        } catch (InterruptedException | InterruptedIOException ending) {
            LogFiles.LOG.debug("no more filters of keys are made", ending);
        }
    }

    /** Builds all filters that are due. */
    void makeAll() throws InterruptedIOException {
        for (PartitionLog log : logs.get()) {
            LogState state = log.state();
            int last = state.segments().length - 1;
            // Newest first: they are searched most often.
            for (int i = last; i >= 0; i--) {
                int end = state.readableBytes(i);
                int missing = end - done.getOrDefault(state.segments()[i], 0);
                if (missing < 0 || missing > (i == last ? MISSING_BYTES_MAX : 0)) make(state.segments()[i], end);
            }
        }
    }

    private void make(Segment segment, int end) throws InterruptedIOException {
        done.put(segment, end);
        try {
            workSinceNanos = System.nanoTime();
            if (SegmentFilter.coveredBytes(segment) < end)
                SegmentFilter.make(segment, end, SECTION_BYTES, rate, this::worked);
        } catch (InterruptedIOException ending) {
            throw ending;
        } catch (IOException failed) {
            // A search reads the segment instead, and reports any damage.
            LogFiles.LOG.debug("{} has no filter of its keys", segment.path(), failed);
        }
    }

    private void worked() throws InterruptedIOException {
        try {
            spareTime.worked(System.nanoTime() - workSinceNanos);
            workSinceNanos = System.nanoTime();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopping");
        }
    }

    /** Abandons the filter that is being built. */
    @Override
    public void close() {
        closing.countDown();
        rate.close();
        try {
            thread.join(END_WITHIN.toMillis());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
