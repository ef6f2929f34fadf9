package akkord.persistence.log;

import akkord.persistence.log.checkpoint.CleanPoint;
import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Deletes all records of a log. That takes many steps, so the intent is first stored in the recovery point. After a
 * crash, the next start finds either the unchanged log, or the intent, and then empties the log.
 */
final class FullTruncation {

    /** The position of a recovery point that marks a full truncation in progress. */
    static final int BEGUN = -1;

    private static final List<String> SUFFIXES = List.of(
            LogFiles.LOG_SUFFIX,
            LogFiles.INDEX_SUFFIX,
            LogFiles.TIME_INDEX_SUFFIX,
            LogFiles.ABORTED_SUFFIX,
            LogFiles.FILTER_SUFFIX,
            LogFiles.SNAPSHOT_SUFFIX,
            LogStart.SUFFIX,
            SegmentReplacement.NOTE_SUFFIX,
            CleanPoint.SUFFIX);

    private FullTruncation() {}

    /** Empties an open log; the next record gets {@code offset}. After an exception the log must be opened again. */
    static LogState run(
            LogResources resources,
            Path folder,
            String noteName,
            LogState log,
            EpochCheckpoint epochs,
            long offset,
            int indexIntervalBytes)
            throws IOException {
        note(resources, noteName, offset, BEGUN);
        for (Segment segment : log.segments()) segment.delete();
        deleteAll(folder);
        epochs.clear();
        Segment fresh = Segment.create(resources.files(), resources.force(), folder, offset, indexIntervalBytes);
        done(resources, folder, noteName, offset);
        return new LogState(new Segment[] {fresh}, 0, offset, offset);
    }

    /** Completes a full truncation that a crash interrupted. Call it before reading the log. */
    static void finish(LogResources resources, Path folder, String noteName) throws IOException {
        RecoveryPoint point = resources.recoveryPoints().of(noteName);
        if (point == null || point.position() != BEGUN) return;
        deleteAll(folder);
        EpochCheckpoint.empty(folder, resources.force()).write();
        done(resources, folder, noteName, point.offset());
    }

    private static void deleteAll(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : (Iterable<Path>) files::iterator) if (isOfTheLog(file)) Files.deleteIfExists(file);
        }
    }

    private static boolean isOfTheLog(Path file) {
        return SUFFIXES.stream().anyMatch(suffix -> LogFiles.offset(file, suffix) >= 0);
    }

    /** Forces the deletions before it clears the mark, so that no file reappears after a power loss. */
    private static void done(LogResources resources, Path folder, String noteName, long offset) throws IOException {
        resources.force().folder(folder);
        note(resources, noteName, offset, 0);
    }

    private static void note(LogResources resources, String noteName, long offset, int position) throws IOException {
        resources.recoveryPoints().put(noteName, new RecoveryPoint(offset, offset, offset, position));
        resources.recoveryPoints().write();
    }
}
