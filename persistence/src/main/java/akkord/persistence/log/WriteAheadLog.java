package akkord.persistence.log;

import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.file.WriteAheadFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Makes small appends to many logs durable with one flush: their bytes are copied into one file of the folder, and only that is
 * flushed. Readers never use the copies. After a crash {@link WriteAheadReplay} writes them back into the segments.
 *
 * <p>Two files take turns. When one is full, the other takes over, and the full one is drained: the segments that it covers are
 * flushed, and it is cleared. A replay must not overwrite newer bytes, so a log's copies are drained before it is truncated or closed.
 *
 * <p>Thread-safe. It never takes a log's lock, so callers may hold one.
 */
final class WriteAheadLog {

    /** With a dash before the number, the name would be that of a partition's folder. */
    static final String FILE_PREFIX = "write-ahead.";

    /** Larger files make fewer flushes of segments, and a longer replay. */
    private static final long FILE_BYTES_MAX = 256L << 20;

    /** On a small disk each file takes at most this part. */
    private static final int PARTS_OF_A_DISK = 200;

    /** A file, and the segments of each log that it has copies of. */
    private record Half(WriteAheadFile file, Map<FlushProgress, Set<Path>> segments) {}

    private final Path folder;
    private final List<Path> paths;
    private final Force force;

    /** Held for a whole round of copying and flushing. Fair, because under load the next round follows at once. */
    private final ReentrantLock lock = new ReentrantLock(true);

    /** Held for a whole drain, and taken before {@link #lock}. */
    private final Object draining = new Object();

    private Half current;
    /** Has copies only until its drain has ended. */
    private Half previous;

    private long generation;
    private @Nullable ByteBuffer buffer;

    /** 0 while the write-ahead log is not used. */
    private volatile long fileBytesMax;

    /** Whether the current file takes no more copies: it is full, or a write has failed and may have left a gap. */
    private volatile boolean isSealed;

    /** Set if a drain has failed. The copies may be the only ones on the disk, so they stay for the next start. */
    private volatile @Nullable IOException failure;

    private WriteAheadLog(Path folder, List<Path> paths, Force force) {
        this.folder = folder;
        this.paths = paths;
        this.force = force;
        this.current = new Half(new WriteAheadFile(paths.get(0), force), new HashMap<>());
        this.previous = new Half(new WriteAheadFile(paths.get(1), force), new HashMap<>());
    }

    /** Replays what a crash has left. The result copies nothing until {@link #enable}. */
    static WriteAheadLog open(Path folder, Force force) throws IOException {
        List<Path> paths = List.of(folder.resolve(FILE_PREFIX + 0), folder.resolve(FILE_PREFIX + 1));
        WriteAheadReplay.run(folder, paths, force);
        return new WriteAheadLog(folder, paths, force);
    }

    void enable() throws IOException {
        enable(Math.min(FILE_BYTES_MAX, Files.getFileStore(folder).getTotalSpace() / PARTS_OF_A_DISK));
    }

    void enable(long bytesOfAFile) {
        fileBytesMax = bytesOfAFile;
    }

    /**
     * Makes the unflushed records of these logs durable, and returns the logs for which it has. The caller flushes the others in place:
     * those with a large append or a new segment, and all of them after an error. For one thread only.
     */
    Set<OpenLog> flush(Collection<OpenLog> logs) {
        if (fileBytesMax == 0 || failure != null || (isSealed && !changeFiles())) return Set.of();
        lock.lock();
        try {
            return isSealed ? Set.of() : copyAndFlush(logs);
        } catch (IOException failed) {
            LogFiles.LOG.debug("the write-ahead log of {} could not be written", folder, failed);
            isSealed = true;
            return Set.of();
        } finally {
            lock.unlock();
        }
    }

    private Set<OpenLog> copyAndFlush(Collection<OpenLog> logs) throws IOException {
        ByteBuffer entries = emptyBuffer();
        Map<OpenLog, LogState> copied = new HashMap<>();
        for (OpenLog log : logs) {
            LogState now = log.state();
            if (copy(log, now, entries)) copied.put(log, now);
        }
        if (copied.isEmpty()) return Set.of();
        current.file().flush(entries);
        copied.forEach((log, state) -> log.flushed.reached(state));
        isSealed = current.file().size() >= fileBytesMax;
        return copied.keySet();
    }

    private boolean copy(OpenLog log, LogState now, ByteBuffer entries) throws IOException {
        Segment segment = now.active();
        int from = log.flushed.positionIn(segment);
        int length = now.activeBytes() - from;
        if (from < 0 || length <= 0 || length > WriteAheadFile.RANGE_BYTES_MAX) return false;
        current.segments()
                .computeIfAbsent(log.flushed, first -> new HashSet<>(2))
                .add(segment.path());
        String name = log.partition + "/" + segment.path().getFileName();
        try (FileCache.Handle file = segment.file()) {
            current.file().add(entries, generation, name, file.channel(), from, length);
        }
        return true;
    }

    private ByteBuffer emptyBuffer() {
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(WriteAheadFile.BUFFER_BYTES);
            // A client that could guess a generation could put a false entry into a record, for a later replay to find.
            generation = new SecureRandom().nextLong();
        }
        return buffer.clear();
    }

    /** Goes on in the other file, once that is drained, and drains the sealed one in the background. */
    private boolean changeFiles() {
        if (!tryDrain(this::drainPreviousAndSwap)) return false;
        Thread drain = new Thread(() -> tryDrain(this::drainPrevious), "akkord-write-ahead-drain");
        drain.setDaemon(true);
        drain.start();
        return true;
    }

    /**
     * Ends the copying of a log until its next flush in place, and drains its copies. Call it under the log's lock, before bytes of
     * the log are removed and before it is closed.
     */
    void exclude(FlushProgress log) throws IOException {
        boolean hasCopies;
        lock.lock();
        try {
            log.forgetPosition();
            hasCopies =
                    current.segments().containsKey(log) || previous.segments().containsKey(log);
        } finally {
            lock.unlock();
        }
        if (hasCopies) drain();
    }

    /** Flushes all segments that have copies, and clears the files. */
    void drain() throws IOException {
        synchronized (draining) {
            drainPreviousAndSwap();
            drainPrevious();
        }
    }

    /** @throws IOException if a drain has failed: the replay of the next start could overwrite a log that is opened now */
    void check() throws IOException {
        if (failure != null) throw new IOException("a flush in " + folder + " failed: restart the node", failure);
    }

    private void drainPreviousAndSwap() throws IOException {
        synchronized (draining) {
            drainPrevious();
            lock.lock();
            try {
                Half drained = previous;
                previous = current;
                current = drained;
                generation++;
                isSealed = false;
            } finally {
                lock.unlock();
            }
        }
    }

    private void drainPrevious() throws IOException {
        synchronized (draining) {
            check();
            Map<FlushProgress, Set<Path>> segments = previous.segments();
            if (segments.isEmpty()) return;
            try {
                forceAll(segments.values().stream().flatMap(Set::stream).toList(), force);
                // The operating system reports a failed write to only one flush, which may have been the log's own.
                for (FlushProgress log : segments.keySet()) log.check();
                previous.file().clear();
            } catch (IOException failed) {
                failure = failed;
                segments.keySet().forEach(log -> log.failed(failed));
                throw failed;
            }
            lock.lock();
            try {
                segments.clear();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Flushes those of the files that still exist. */
    static void forceAll(Collection<Path> segments, Force force) throws IOException {
        for (Path segment : segments) {
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                force.file(segment, file);
            } catch (NoSuchFileException deleted) {
                LogFiles.LOG.trace("{} was deleted before its flush", segment);
            }
        }
    }

    @FunctionalInterface
    private interface Drain {
        void run() throws IOException;
    }

    private boolean tryDrain(Drain drain) {
        try {
            drain.run();
            return true;
        } catch (IOException failed) {
            LogFiles.LOG.warn("the segments in {} could not be flushed", folder, failed);
            return false;
        }
    }

    /** Call when the flusher has stopped. The files are deleted unless they hold copies that are needed. */
    void close() throws IOException {
        try {
            drain();
            for (Path path : paths) Files.deleteIfExists(path);
        } finally {
            current.file().close();
            previous.file().close();
        }
    }
}
