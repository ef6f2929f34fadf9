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
 * Puts one compacted segment in the place of neighbours. It is written under a name of its own, beside a note that it is not
 * finished. That the note goes decides: from then on it counts, and its predecessors are only still there, until they are
 * deleted, the first one last. Wherever a crash comes, {@link #finish} can tell from the names what is left to do.
 */
final class SegmentReplacement {

    static final String NOTE_SUFFIX = ".compacting";

    /** The batches go last: without them the others mean nothing. */
    private static final List<String> SUFFIXES = List.of(
            LogFiles.INDEX_SUFFIX,
            LogFiles.TIME_INDEX_SUFFIX,
            LogFiles.ABORTED_SUFFIX,
            LogFiles.FILTER_SUFFIX,
            LogFiles.LOG_SUFFIX);

    /** Never the same twice in a process: a thread that has not noticed yet that its log was closed harms nobody. */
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

    /** Notes that a segment is to take the place of {@code first} and maybe others; returns how it will be called. */
    static Path note(Force force, Path folder, Segment first) throws IOException {
        long rounds = LogFiles.rounds(first.path());
        Path fresh = LogFiles.segment(
                folder, first.baseOffset(), ROUNDS.updateAndGet(latest -> Math.max(latest, rounds) + 1));
        FileChannel.open(noteOf(fresh), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
        // no loss of power may leave the segment without it
        force.folder(folder);
        return fresh;
    }

    /** It was noted, and could not be begun. */
    static void forget(Path fresh) throws IOException {
        Files.deleteIfExists(fresh);
        Files.deleteIfExists(noteOf(fresh));
    }

    /**
     * To be called only while {@link #note what was noted} is there.
     *
     * @param former closed neighbours, at least one
     */
    static SegmentReplacement begin(
            FileCache files, Force force, Path fresh, List<Segment> former, int indexIntervalBytes) throws IOException {
        Segment segment = Segment.create(files, force, fresh, indexIntervalBytes);
        return new SegmentReplacement(LogFiles.parent(fresh), force, former, segment);
    }

    private static Path noteOf(Path segment) {
        return LogFiles.beside(segment, NOTE_SUFFIX);
    }

    /** To be written by whoever has begun this, and by nobody else. */
    Segment fresh() {
        return fresh;
    }

    /** All of it is written: makes it durable, and as old as what it replaces. */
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

    /** Whether all that it is made from is still in the log, and not written to. */
    boolean fits(LogState log) {
        int first = Arrays.asList(log.segments()).indexOf(former.get(0));
        return first >= 0
                && first + former.size() < log.segments().length
                && Arrays.asList(log.segments())
                        .subList(first, first + former.size())
                        .equals(former);
    }

    /** The log with it, for good. It must {@link #fits fit}. */
    LogState decide(LogState log) throws IOException {
        int first = Arrays.asList(log.segments()).indexOf(former.get(0));
        LogState compacted = log.compacted(first, former.size(), fresh);
        Files.delete(note);
        return compacted;
    }

    /** Deletes a segment, or says that it must not be. */
    @FunctionalInterface
    interface Deletion {
        boolean delete(Segment former) throws IOException;
    }

    /** After the decision: the predecessors go. May be begun again after a failure. False if one of them must not be deleted. */
    boolean deleteFormer(Deletion deletion) throws IOException {
        force.folder(folder);
        for (int i = former.size() - 1; i > 0; i--) if (!deletion.delete(former.get(i))) return false;
        if (former.size() > 1) force.folder(folder);
        if (!deletion.delete(former.get(0))) return false;
        // it must not be back when the log is cut and written anew behind there
        force.folder(folder);
        return true;
    }

    /** Instead of the decision: all is as before. */
    void giveUp() throws IOException {
        fresh.delete();
        force.folder(folder);
        Files.deleteIfExists(note);
    }

    /**
     * Before a log is opened: forgets what was not decided, and finishes what was. Returns the files that are there then, with
     * one segment for each first offset.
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

    /** The files of batches by their first offset, the one that was compacted last at the end. */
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
