package akkord.persistence.log;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.LogReader.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** Decides which segments retention deletes, by age and by size. */
final class Retention {

    private Retention() {}

    /** The new log start offset; the current one if nothing is to be deleted. The active segment can be deleted too. */
    static long newStart(LogState state, TopicSettings settings, long nowMillis, long lastStableOffset)
            throws IOException {
        long excess = excessBytes(state, settings.retentionBytes());
        long start = state.logStartOffset();
        for (int i = 0; i < state.segments().length; i++) {
            Segment segment = state.segments()[i];
            if (state.readableBytes(i) == 0 || state.endOffset(i) > lastStableOffset) break;
            boolean tooLarge = excess >= segment.size();
            if (!tooLarge && !isTooOld(segment, settings.retentionMillis(), nowMillis)) break;
            excess -= segment.size();
            start = Math.max(start, state.endOffset(i));
        }
        return start;
    }

    private static long excessBytes(LogState state, long retentionBytes) {
        if (retentionBytes < 0) return -1;
        long bytes = 0;
        for (int i = 0; i < state.segments().length; i++) bytes += state.readableBytes(i);
        return bytes - retentionBytes;
    }

    private static boolean isTooOld(Segment segment, long retentionMillis, long nowMillis) throws IOException {
        if (retentionMillis < 0) return false;
        long latest = segment.maxTimestamp();
        boolean recordsAre = latest >= 0 && nowMillis - latest > retentionMillis;
        return recordsAre || nowMillis - writtenMillis(segment) > retentionMillis;
    }

    /**
     * The file's modification time. No record counts as newer, whatever its timestamp, and records without a timestamp
     * get this time, as in Kafka.
     */
    private static long writtenMillis(Segment segment) throws IOException {
        return Files.getLastModifiedTime(segment.path()).toMillis();
    }

    /** The oldest segments, as candidates for deletion under a disk budget shared with other logs. */
    static List<StoredFile> oldest(LogState state, long lastStableOffset, int atMost) throws IOException {
        List<StoredFile> files = new ArrayList<>();
        for (int i = 0; i < state.segments().length && files.size() < atMost; i++) {
            Segment segment = state.segments()[i];
            if (state.readableBytes(i) == 0 || state.endOffset(i) > lastStableOffset) break;
            files.add(new StoredFile(state.readableBytes(i), latestMillis(segment), state.endOffset(i)));
        }
        return files;
    }

    /** As {@link akkord.protocol.partition.LogReader#closedFiles}. */
    static List<StoredFile> closed(LogState state, long from, long below, int atMost) throws IOException {
        List<StoredFile> files = new ArrayList<>();
        for (int i = state.indexOf(from); i < state.segments().length - 1 && files.size() < atMost; i++) {
            Segment segment = state.segments()[i];
            long end = state.endOffset(i);
            if (end > below) break;
            files.add(new StoredFile(
                    SearchParts.sizeBytes(state, Math.max(from, segment.baseOffset()), end),
                    latestMillis(segment),
                    end));
        }
        return files;
    }

    private static long latestMillis(Segment segment) throws IOException {
        long latest = segment.maxTimestamp();
        long written = writtenMillis(segment);
        return latest < 0 ? written : Math.min(latest, written);
    }

    /** Whether a tiered log's active segment is past its local or total retention time, and so must be closed. */
    static boolean hasActiveExpired(LogState state, TopicSettings settings, long nowMillis) throws IOException {
        return state.activeBytes() > 0
                && (isTooOld(state.active(), settings.tiering().localRetentionMillis(), nowMillis)
                        || isTooOld(state.active(), settings.retentionMillis(), nowMillis));
    }
}
