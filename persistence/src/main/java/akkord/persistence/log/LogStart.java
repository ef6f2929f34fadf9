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
 * Where a log begins, as the name of an empty file {@code <offset>.start}, and the segments below that are on their way
 * out. The largest such offset counts. A name takes no space, so that a full disk can be emptied, and costs the same
 * however many logs there are. Only the log's owner calls it.
 */
final class LogStart {

    static final String SUFFIX = ".start";

    private final Path folder;
    private final Force force;
    private final Deque<Segment> due = new ArrayDeque<>();

    LogStart(Path folder, Force force) {
        this.folder = folder;
        this.force = force;
    }

    /** 0 when none was noted. */
    static long noted(Path folder) throws IOException {
        return all(folder).stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /**
     * Notes that the log begins with {@code offset}, and that these segments go for it. They are not missed at the next
     * start, whatever ends this one: the note is on the disk first, and so are the names of the segments that stay.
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
     * Deletes what is to go, also what an earlier call could not. Returns how many segments went. One that cannot be deleted is
     * no failure: the log has a new start by now.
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

    /** All files of the log are gone, and what has their names now is new. */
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
