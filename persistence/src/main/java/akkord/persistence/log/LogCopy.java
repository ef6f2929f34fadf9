package akkord.persistence.log;

import akkord.persistence.log.checkpoint.CleanPoint;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a log to another folder of its node while the log is appended to, truncated and cleaned. {@link #catchUp} runs
 * in the background, repeatedly if necessary; then the owner closes the log and calls {@link #complete}.
 *
 * <p>An unfinished copy has a folder name that no log has, and the next start deletes it. After completion there are
 * two identical logs, both marked. The caller records which one is valid, and the other may be deleted.
 */
public final class LogCopy {

    private static final String SUFFIX = ".moving";

    /** No partition's folder has this suffix. */
    private static final Pattern FOLDER = Pattern.compile(".+\\.moving");

    /** The files that are rebuilt if they are missing. */
    private static final List<String> INDEXES =
            List.of(LogFiles.INDEX_SUFFIX, LogFiles.TIME_INDEX_SUFFIX, LogFiles.FILTER_SUFFIX);

    /** The files that have an offset in their name but belong to no segment. */
    private static final List<String> OF_THE_LOG =
            List.of(LogFiles.SNAPSHOT_SUFFIX, LogStart.SUFFIX, CleanPoint.SUFFIX);

    private static final Pattern OF_A_SEGMENT = Pattern.compile("\\d{20}\\..+");

    /** An empty marker file in both the source and the copy. */
    private static final String MARK = "being-moved";

    private static final int PIECE_BYTES = 256 << 10;

    /** Gives each copy its own folder, since a cancelled copy may still be written to. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final PartitionLog source;
    private final LogEnvironment from;
    private final LogEnvironment to;
    private final TopicId topicId;
    private final String noteName;
    private final Path folder;
    private final @Nullable DiskRate rate;
    /** By the segment's file name. */
    private final Map<String, Copied> copied = new ConcurrentHashMap<>();

    private volatile long endOffset;
    private volatile boolean givenUp;

    /**
     * The copied prefix of a segment.
     *
     * @param cuts the segment's truncation count before the prefix was read
     * @param closed whether the segment was closed then; if so, its indexes were copied too
     */
    private record Copied(Segment segment, int cuts, int bytes, boolean closed) {

        boolean isOf(Segment now) {
            return segment == now && cuts == now.cuts();
        }
    }

    private LogCopy(
            PartitionLog source, LogEnvironment from, LogEnvironment to, TopicId topicId, @Nullable DiskRate rate) {
        this.source = source;
        this.from = from;
        this.to = to;
        this.topicId = topicId;
        this.noteName = LogFiles.noteName(source.partition(), topicId);
        this.folder = to.folder().resolve(LogFiles.aside(noteName, "." + NUMBERS.incrementAndGet() + SUFFIX));
        this.rate = rate;
    }

    /**
     * Creates the copy's folder, but copies nothing yet.
     *
     * @param rate limits the background copying
     */
    public static LogCopy begin(
            PartitionLog source, LogEnvironment from, LogEnvironment to, TopicId topicId, @Nullable DiskRate rate)
            throws IOException {
        LogCopy copy = new LogCopy(source, from, to, topicId, rate);
        Files.createDirectory(copy.folder);
        return copy;
    }

    /** Deletes the copies that an earlier process left unfinished. */
    static void removeUnfinished(Path logsFolder) throws IOException {
        for (String name : LogFiles.folders(logsFolder, FOLDER)) {
            try {
                remove(logsFolder.resolve(name));
            } catch (IOException stuck) {
                LogFiles.LOG.warn("{} is an unfinished copy of a log: remove it", logsFolder.resolve(name), stuck);
            }
        }
    }

    /** Whether the log in that folder is the source or the copy of a move. */
    static boolean isMarked(Path log) {
        return Files.exists(log.resolve(MARK));
    }

    private static void unmark(Path log) throws IOException {
        Files.deleteIfExists(log.resolve(MARK));
    }

    public TopicPartition partition() {
        return source.partition();
    }

    /** The number of bytes that remain to be copied. */
    public long missingBytes() {
        LogState now = source.state();
        long missing = 0;
        for (int i = 0; i < now.segments().length; i++)
            missing += Math.max(0, now.readableBytes(i) - bytesOf(now.segments()[i]));
        return missing;
    }

    private int bytesOf(Segment segment) {
        Copied there = copied.get(name(segment));
        return there != null && there.isOf(segment) ? there.bytes : 0;
    }

    private static String name(Segment segment) {
        return segment.path().getFileName().toString();
    }

    public long bytes() {
        return copied.values().stream().mapToLong(Copied::bytes).sum();
    }

    /** The offset below which the log is copied, unless it has changed since. */
    public long endOffset() {
        return endOffset;
    }

    /** Copies the log up to its current end. */
    public void catchUp() throws IOException {
        while (true) {
            LogState state = source.state();
            try {
                copy(state, rate);
                return;
            } catch (IOException trouble) {
                // its segments may have been cut, dropped or replaced while they were read
                if (givenUp || source.state().segments() == state.segments()) throw trouble;
            }
        }
    }

    private void copy(LogState state, @Nullable DiskRate pace) throws IOException {
        removeAllBut(state);
        for (int i = 0; i < state.segments().length; i++) {
            copy(state.segments()[i], state.readableBytes(i), i < state.segments().length - 1, pace);
            endOffset = state.endOffset(i);
        }
    }

    private void removeAllBut(LogState state) throws IOException {
        Set<String> kept = Stream.of(state.segments()).map(LogCopy::name).collect(Collectors.toSet());
        for (String name : List.copyOf(copied.keySet())) {
            if (kept.contains(name)) continue;
            copied.remove(name);
            for (String suffix : INDEXES) Files.deleteIfExists(LogFiles.beside(folder.resolve(name), suffix));
            Files.deleteIfExists(folder.resolve(name));
        }
    }

    private void copy(Segment segment, int end, boolean closed, @Nullable DiskRate pace) throws IOException {
        int cuts = segment.cuts();
        int at = bytesOf(segment);
        Copied there = copied.get(name(segment));
        if (at == end && there != null && at > 0 && there.closed == closed) return;
        Path path = folder.resolve(name(segment));
        try (FileCache.Handle file = segment.file();
                FileChannel into = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            into.truncate(at);
            into.position(at);
            while (at < end) {
                int piece = Math.min(end - at, PIECE_BYTES);
                if (pace != null) pace.take(piece);
                if (givenUp) throw new InterruptedIOException("the copy is not wanted any more");
                long moved = file.channel().transferTo(at, piece, into);
                if (moved <= 0) throw new IOException(segment.path() + " ends at " + at + ", not at " + end);
                at += (int) moved;
            }
            to.force().file(path, into);
        }
        // Retention uses the modification time.
        Files.setLastModifiedTime(path, Files.getLastModifiedTime(segment.path()));
        if (closed) copyIndexes(segment);
        copied.put(name(segment), new Copied(segment, cuts, end, closed));
    }

    private void copyIndexes(Segment segment) throws IOException {
        for (String suffix : INDEXES) {
            Path index = LogFiles.beside(segment.path(), suffix);
            try {
                Files.copy(index, folder.resolve(index.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            } catch (NoSuchFileException none) {
                Files.deleteIfExists(folder.resolve(index.getFileName()));
            }
        }
    }

    /**
     * Copies the rest of the closed log and renames the copy to the log's name. The copy and its recovery point are
     * then durable. After an exception, call {@link #rollBack}.
     */
    public void complete() throws IOException {
        copy(source.state(), null);
        Files.write(source.folder().resolve(MARK), new byte[0]);
        copyRemainingFiles();
        to.force().folder(folder);
        makeRoom();
        to.resources().deletedLogs().forget(noteName);
        Files.move(folder, LogFiles.folder(to.folder(), partition()), StandardCopyOption.ATOMIC_MOVE);
        to.force().folder(to.folder());
        to.resources()
                .highWatermarks()
                .put(noteName, from.resources().highWatermarks().of(noteName));
        RecoveryPoint point = from.resources().recoveryPoints().of(noteName);
        if (point == null) throw new IOException("there is no recovery point for " + source.folder());
        to.resources().recoveryPoints().put(noteName, point);
        to.resources().recoveryPoints().write();
    }

    /** Copies the epochs, producer snapshots, topic id and the other files beside the segments. */
    private void copyRemainingFiles() throws IOException {
        try (Stream<Path> files = Files.list(source.folder())) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Path copy = folder.resolve(file.getFileName());
                if (isCopiedOrObsolete(file.getFileName().toString())) continue;
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                    to.force().file(copy, channel);
                }
            }
        }
    }

    /**
     * Whether to skip a file: it was copied with its segment, or is left over from a deleted, truncated or replaced
     * one.
     */
    private boolean isCopiedOrObsolete(String name) {
        if (name.endsWith(LogFiles.LOG_SUFFIX) || name.endsWith(".tmp")) return true;
        if (!OF_A_SEGMENT.matcher(name).matches() || OF_THE_LOG.stream().anyMatch(name::endsWith)) return false;
        Copied segment = copied.get(name.substring(0, name.lastIndexOf('.')) + LogFiles.LOG_SUFFIX);
        return segment == null || (segment.closed && INDEXES.stream().anyMatch(name::endsWith));
    }

    /** Clears the target path, where an earlier move or a deleted topic may have left a log. */
    private void makeRoom() throws IOException {
        Path place = LogFiles.folder(to.folder(), partition());
        if (!Files.exists(place)) return;
        TopicId found = TopicIdFile.read(place);
        if (found == null || found.equals(topicId)) to.deleteFiles(partition());
        else LogFolder.setAside(to.resources(), partition(), place, found);
    }

    /**
     * Switches readers to the opened copy and retires the source. Returns the deletion of the source, which may be
     * slow.
     */
    public Leftover succeededBy(PartitionLog opened) throws IOException {
        ((SegmentReader) source.reader()).follow((SegmentReader) opened.reader());
        Path away = from.putAway(partition(), topicId);
        // Release the files before another log can take that path. Readers then find no file and follow to the copy.
        for (Segment segment : source.state().segments()) segment.releaseFiles();
        unmark(opened.folder());
        return () -> from.resources().deletedLogs().empty(away);
    }

    /** The files of a moved log, ready for deletion on any thread. */
    @FunctionalInterface
    public interface Leftover {
        void delete() throws IOException;
    }

    /**
     * Deletes the copy after {@link #complete} has failed. If that fails too, the next opening of the log deletes it.
     */
    public void rollBack() {
        try {
            to.deleteCopy(partition(), topicId);
            unmark(source.folder());
        } catch (IOException stuck) {
            LogFiles.LOG.warn("a copy of {} in {} that is not used stays for now", source.folder(), to.folder(), stuck);
        }
    }

    /** Makes a running {@link #catchUp} stop soon. */
    public void giveUp() {
        givenUp = true;
    }

    /** Deletes the unfinished copy. Call it after copying has stopped. */
    public void remove() throws IOException {
        remove(folder);
    }

    private static void remove(Path folder) throws IOException {
        if (!Files.exists(folder)) return;
        LogFiles.deleteFiles(folder);
        Files.delete(folder);
    }
}
