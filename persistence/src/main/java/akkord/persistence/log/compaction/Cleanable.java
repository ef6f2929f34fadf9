package akkord.persistence.log.compaction;

import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.util.List;

/**
 * The part of a log that can be compacted now, and whether that is worth the work, by Kafka's rules.
 *
 * @param from the log is already compacted below this offset
 * @param below the end of the last segment that may be compacted; {@code from} if there is none
 * @param dirtyBytes the size between {@code from} and {@code below}
 * @param cleanBytes the size below {@code from}
 * @param overdue whether a dirty record is older than {@code max.compaction.lag.ms}
 */
public record Cleanable(long from, long below, long dirtyBytes, long cleanBytes, boolean overdue) {

    /** A segment that is not written to any more. */
    public interface Closed {

        long baseOffset();

        /** The offset after the segment's last record. */
        long endOffset();

        int bytes();

        /** The latest time of its records, or of its file if they have none. */
        long latestMillis() throws IOException;

        /** The time of its first batch, -1 if it has none. */
        long firstMillis() throws IOException;
    }

    /**
     * @param closed the closed segments, from the log start on
     * @param cleanBelow the offset that earlier passes have reached
     * @param lastStableOffset records at or above it may still be aborted or truncated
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

    /** The share of the cleanable bytes that has not been compacted yet. */
    public double dirtyRatio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (dirtyBytes + cleanBytes);
    }

    public boolean isDue(TopicSettings.Compaction settings) {
        return dirtyBytes > 0 && (overdue || dirtyRatio() > settings.minCleanableDirtyRatio());
    }
}
