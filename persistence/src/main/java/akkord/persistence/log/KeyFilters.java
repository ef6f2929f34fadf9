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
 * Makes the filters of segments, one after the other, on a thread that takes what others leave of the processors and no more than its
 * share of the disk. So old logs get theirs, too, and those that were lost or do not fit get new ones. One that is still written to
 * has its filter continued now and then.
 */
public final class KeyFilters implements AutoCloseable {

    /** A filter that was there is looked for again after so many looks: it may have been lost. */
    private static final int LOOKS_TRUSTED = 100;

    /** Some milliseconds to read, and little enough to tell of in a filter. */
    private static final int SECTION_BYTES = 4 << 20;

    /** What may be missing in the filter of a segment that is written to. */
    private static final int MISSING_BYTES_MAX = 64 << 20;

    private static final Duration END_WITHIN = Duration.ofSeconds(5);

    private final Supplier<? extends Collection<PartitionLog>> logs;
    private final Duration lookEvery;
    private final DiskRate rate;
    private final SpareTime spareTime = new SpareTime();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "akkord-key-filters");
    /** Up to where segments need not be looked at, though they may be cut and grow again. */
    private final Map<Segment, Integer> done = new WeakHashMap<>();

    private long workSinceNanos;

    KeyFilters(Supplier<? extends Collection<PartitionLog>> logs, Duration lookEvery, DiskRate rate) {
        this.logs = logs;
        this.lookEvery = lookEvery;
        this.rate = rate;
        thread.setDaemon(true);
    }

    /** Begins, unless the block {@code akkord.log.key-filters} says that there are to be none. */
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

    /** Whatever is due now. */
    void makeAll() throws InterruptedIOException {
        for (PartitionLog log : logs.get()) {
            LogState state = log.state();
            int last = state.segments().length - 1;
            // the newest are asked for most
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
            // a search reads the segment instead; what is wrong with it, its readers are told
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

    /** Gives up what is half done. */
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
