package akkord.persistence.log;

import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores the log start offset as the name of an empty file, {@code <offset>.start}, and deletes the segments below it.
 * The highest such offset is valid. An empty file needs no space, so retention works on a full disk, and its cost does
 * not depend on the number of logs. Owner only.
 */
final class LogStart {

    static final String SUFFIX = ".start";

    private final Path folder;
    private final Force force;
    private final Deque<Segment> due = new ArrayDeque<>(0);

    LogStart(Path folder, Force force) {
        this.folder = folder;
        this.force = force;
    }

    /** The stored log start offset, or 0. */
    static long noted(List<Path> files) {
        long highest = 0;
        for (Path file : files) highest = Math.max(highest, LogFiles.offset(file, SUFFIX));
        return highest;
    }

    /**
     * Durably stores the new log start offset and queues {@code gone} for deletion. The folder is forced first, so
     * recovery after a crash finds the remaining segments and does not report the deleted ones as missing.
     */
    void note(long offset, List<Segment> gone) throws IOException {
        Path note = LogFiles.file(folder, offset, SUFFIX);
        Files.write(note, new byte[0]);
        try {
            force.folder(folder);
        } catch (IOException failed) {
            Files.deleteIfExists(note);
            throw failed;
        }
        due.addAll(gone);
        for (long former : all(folder))
            if (former < offset) Files.deleteIfExists(LogFiles.file(folder, former, SUFFIX));
    }

    /**
     * Deletes the queued segments, including those that an earlier call failed to delete, and returns their number. A
     * failure is only logged, since the log start has already moved.
     */
    int deleteDue() {
        int deleted = 0;
        try {
            for (Segment segment = due.peek(); segment != null; segment = due.peek()) {
                segment.delete();
                due.remove();
                deleted++;
            }
        } catch (IOException later) {
            LogFiles.LOG.warn("{} of {} deleted segments are still there", due.size(), folder, later);
        }
        return deleted;
    }

    /** Clears the queue after all of the log's files were deleted: their names may now belong to new segments. */
    void nothingIsDue() {
        due.clear();
    }

    private static List<Long> all(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> LogFiles.offset(file, SUFFIX))
                    .filter(offset -> offset >= 0)
                    .toList();
        }
    }
}
