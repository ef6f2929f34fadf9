package akkord.persistence.log.compaction;

import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.util.List;

/**
 * Which part of a log can be compacted now, and whether that is worth the work: the rules of Kafka.
 *
 * @param from below it the log was compacted before
 * @param below the end of the last segment that may be compacted; {@code from} if there is none
 * @param dirtyBytes in between
 * @param cleanBytes before
 * @param overdue whether a record there is older than `max.compaction.lag.ms` allows
 */
public record Cleanable(long from, long below, long dirtyBytes, long cleanBytes, boolean overdue) {

    /** A segment that is not written to any more. */
    public interface Closed {

        long baseOffset();

        /** Behind its last record. */
        long endOffset();

        int bytes();

        /** The latest time of its records, or of its file if they have none. */
        long latestMillis() throws IOException;

        /** The time of its first batch, -1 if it has none. */
        long firstMillis() throws IOException;
    }

    /**
     * @param closed from the log's start on
     * @param cleanBelow how far an earlier pass has come
     * @param lastStableOffset whether what lies at or above it stays is not decided yet
     */
    public static Cleanable of(
            List<? extends Closed> closed,
            long cleanBelow,
            long lastStableOffset,
            long nowMillis,
            TopicSettings.Compaction settings)
            throws IOException {
        long clean = 0;
        long dirty = 0;
        long below = cleanBelow;
        boolean overdue = false;
        for (Closed segment : closed) {
            if (segment.endOffset() <= cleanBelow) {
                clean += segment.bytes();
                continue;
            }
            if (segment.endOffset() > lastStableOffset || isYoung(segment, nowMillis, settings)) break;
            dirty += segment.bytes();
            below = segment.endOffset();
            overdue = overdue || isOverdue(segment, nowMillis, settings);
        }
        return new Cleanable(cleanBelow, below, dirty, clean, overdue);
    }

    private static boolean isYoung(Closed segment, long nowMillis, TopicSettings.Compaction settings)
            throws IOException {
        return settings.minLagMillis() > 0 && segment.latestMillis() > nowMillis - settings.minLagMillis();
    }

    private static boolean isOverdue(Closed segment, long nowMillis, TopicSettings.Compaction settings)
            throws IOException {
        if (settings.maxLagMillis() >= nowMillis) return false;
        long first = segment.firstMillis();
        return first > 0 && first < nowMillis - settings.maxLagMillis();
    }

    /** The same for a pass that ends at {@code offset}, which may lie inside a segment. */
    public Cleanable upTo(long offset) {
        return new Cleanable(from, offset, dirtyBytes, cleanBytes, overdue);
    }

    /** Of what could be compacted, the share that was not. */
    public double dirtyRatio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (dirtyBytes + cleanBytes);
    }

    public boolean isDue(TopicSettings.Compaction settings) {
        return dirtyBytes > 0 && (overdue || dirtyRatio() > settings.minCleanableDirtyRatio());
    }
}
