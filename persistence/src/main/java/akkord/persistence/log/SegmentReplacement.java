package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces adjacent segments with one compacted segment. The new segment is written under its own name, beside a note
 * file that marks it as unfinished. Deleting the note commits the replacement; the old segments are then deleted, the
 * first one last. After a crash at any step, {@link #finish} can tell from the file names what is left to do.
 */
final class SegmentReplacement {

    static final String NOTE_SUFFIX = ".compacting";

    /** The file of batches is deleted last, since the other files mean nothing without it. */
    private static final List<String> SUFFIXES = List.of(
            LogFiles.INDEX_SUFFIX,
            LogFiles.TIME_INDEX_SUFFIX,
            LogFiles.ABORTED_SUFFIX,
            LogFiles.FILTER_SUFFIX,
            LogFiles.LOG_SUFFIX);

    /** Makes file names unique within the process, so that a thread that still compacts a closed log does no harm. */
    private static final AtomicLong ROUNDS = new AtomicLong();

    private final Path folder;
    private final Force force;
    private final List<Segment> former;
    private final Segment fresh;
    private final Path note;

    private SegmentReplacement(Path folder, Force force, List<Segment> former, Segment fresh) {
        this.folder = folder;
        this.force = force;
        this.former = former;
        this.fresh = fresh;
        this.note = noteOf(fresh.path());
    }

    /**
     * Creates the note for a segment that will replace {@code first} and possibly later ones. Returns that segment's
     * path.
     */
    static Path note(Force force, Path folder, Segment first) throws IOException {
        long rounds = LogFiles.rounds(first.path());
        Path fresh = LogFiles.segment(
                folder, first.baseOffset(), ROUNDS.updateAndGet(latest -> Math.max(latest, rounds) + 1));
        FileChannel.open(noteOf(fresh), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
        // A power loss must not leave the segment without its note.
        force.folder(folder);
        return fresh;
    }

    /** Deletes the files of a replacement that has its note but could not be started. */
    static void forget(Path fresh) throws IOException {
        Files.deleteIfExists(fresh);
        Files.deleteIfExists(noteOf(fresh));
    }

    /**
     * Call it only while the {@link #note} exists.
     *
     * @param former adjacent closed segments, at least one
     */
    static SegmentReplacement begin(
            FileCache files, Force force, Path fresh, List<Segment> former, int indexIntervalBytes) throws IOException {
        Segment segment = Segment.create(files, force, fresh, indexIntervalBytes);
        return new SegmentReplacement(LogFiles.parent(fresh), force, former, segment);
    }

    private static Path noteOf(Path segment) {
        return LogFiles.beside(segment, NOTE_SUFFIX);
    }

    /** The new segment. Only the thread that began the replacement may write to it. */
    Segment fresh() {
        return fresh;
    }

    /** Makes the complete segment durable, and gives it the latest modification time of the old ones. */
    void written() throws IOException {
        fresh.indexes().flush();
        AbortedIndex.force(new Segment[] {fresh});
        fresh.force(force);
        FileTime latest = FileTime.fromMillis(0);
        for (Segment one : former) {
            FileTime time = Files.getLastModifiedTime(one.path());
            if (time.compareTo(latest) > 0) latest = time;
        }
        Files.setLastModifiedTime(fresh.path(), latest);
        force.folder(folder);
    }

    /** Whether all old segments are still in the log, and closed. */
    boolean fits(LogState log) {
        int first = Arrays.asList(log.segments()).indexOf(former.get(0));
        return first >= 0
                && first + former.size() < log.segments().length
                && Arrays.asList(log.segments())
                        .subList(first, first + former.size())
                        .equals(former);
    }

    /** Commits the replacement and returns the new state. Requires {@link #fits}. */
    LogState decide(LogState log) throws IOException {
        int first = Arrays.asList(log.segments()).indexOf(former.get(0));
        LogState compacted = log.compacted(first, former.size(), fresh);
        Files.delete(note);
        return compacted;
    }

    /** Deletes a segment, or returns false if it must not be deleted. */
    @FunctionalInterface
    interface Deletion {
        boolean delete(Segment former) throws IOException;
    }

    /** Deletes the old segments after the commit. May be retried after a failure. False if one must not be deleted. */
    boolean deleteFormer(Deletion deletion) throws IOException {
        force.folder(folder);
        for (int i = former.size() - 1; i > 0; i--) if (!deletion.delete(former.get(i))) return false;
        if (former.size() > 1) force.folder(folder);
        if (!deletion.delete(former.get(0))) return false;
        // The old segment must not reappear after the log is truncated and written again.
        force.folder(folder);
        return true;
    }

    /** Aborts the replacement and deletes its files. */
    void giveUp() throws IOException {
        fresh.delete();
        force.folder(folder);
        Files.deleteIfExists(note);
    }

    /**
     * Before a log is opened, rolls back uncommitted replacements and completes committed ones. Returns the remaining
     * files, with one segment for each base offset.
     */
    static List<Path> finish(Path folder, Force force) throws IOException {
        List<Path> files = list(folder);
        if (!isUnfinished(files)) return files;
        for (Path file : files) if (LogFiles.offset(file, NOTE_SUFFIX) >= 0) forget(folder, file, force);
        Map<Long, List<Path>> segments = bySegment(list(folder));
        for (Map.Entry<Long, List<Path>> same : segments.entrySet())
            if (same.getValue().size() > 1) finish(folder, same.getKey(), same.getValue(), segments, force);
        return list(folder);
    }

    private static boolean isUnfinished(List<Path> files) {
        boolean compacted = false;
        for (Path file : files) {
            if (LogFiles.offset(file, NOTE_SUFFIX) >= 0) return true;
            compacted |= LogFiles.rounds(file) > 0;
        }
        return compacted && bySegment(files).values().stream().anyMatch(same -> same.size() > 1);
    }

    private static void forget(Path folder, Path note, Force force) throws IOException {
        String name = note.getFileName().toString();
        String stem = name.substring(0, name.length() - NOTE_SUFFIX.length());
        deleteFiles(folder.resolve(stem + LogFiles.LOG_SUFFIX));
        force.folder(folder);
        Files.delete(note);
    }

    /** @param same the compacted segment, and the first of its predecessors */
    private static void finish(
            Path folder, long baseOffset, List<Path> same, Map<Long, List<Path>> segments, Force force)
            throws IOException {
        Path fresh = same.get(same.size() - 1);
        long end = endOffset(fresh);
        LogFiles.LOG.info("{}: finishing the compaction of offsets {} to {}", folder.getFileName(), baseOffset, end);
        for (Map.Entry<Long, List<Path>> other : segments.entrySet()) {
            if (other.getKey() <= baseOffset || other.getKey() >= end) continue;
            for (Path file : other.getValue()) deleteFiles(file);
        }
        force.folder(folder);
        for (Path former : same.subList(0, same.size() - 1)) deleteFiles(former);
        force.folder(folder);
    }

    /** The last batch of a segment is never left out, so that it ends where its predecessors did. */
    private static long endOffset(Path segment) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ)) {
            HeaderWalk walk = new HeaderWalk(file, 0, file.size());
            long end = LogFiles.baseOffset(segment);
            while (walk.read()) {
                end = walk.lastOffset() + 1;
                walk.advance();
            }
            return end;
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment, damage.position, damage.what);
        }
    }

    private static void deleteFiles(Path segment) throws IOException {
        for (String suffix : SUFFIXES) Files.deleteIfExists(LogFiles.beside(segment, suffix));
    }

    /** The segment files by base offset, each list ending with the most recently compacted. */
    private static Map<Long, List<Path>> bySegment(List<Path> files) {
        return files.stream()
                .filter(file -> LogFiles.baseOffset(file) >= 0)
                .sorted(Comparator.comparingLong(LogFiles::rounds))
                .collect(Collectors.groupingBy(LogFiles::baseOffset, TreeMap::new, Collectors.toList()));
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
