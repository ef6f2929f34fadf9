package akkord.persistence.log;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.scrub.BatchScan;
import akkord.persistence.log.scrub.BatchScan.Fault;
import akkord.persistence.log.scrub.ScrubPass;
import akkord.persistence.log.scrub.ScrubPass.Place;
import akkord.protocol.domain.SystemError;
import akkord.protocol.partition.DamagedLogException;
import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Slowly reads all logs in the background, on one thread, to find damaged batches while other replicas still have
 * intact copies. Uses direct I/O where possible, so that it sees what the disk holds and does not evict the page cache.
 */
final class Scrubber implements AutoCloseable {

    /** The progress file, beside the logs. Losing it only repeats some reading. */
    static final String FILE = "scrub-progress";

    private static final int READ_BYTES = 256 << 10;
    private static final long REST_MILLIS = 60_000;

    /** The most attempts to read a segment of a log that changes during each read. */
    private static final int LOOKS_MAX = 20;

    private final Path note;
    private final Force force;
    private final Set<PartitionLog> logs;
    private final Clock clock;
    private final Opener opener;
    private ScrubPass pass = ScrubPass.NONE;

    /** Null before {@link #start}. */
    private @Nullable Work work;

    private boolean closed;

    /** The scrubber's thread and its resources. */
    private record Work(
            ScrubSettings settings, DamageListener findings, DiskRate rate, ByteBuffer buffer, Thread thread) {}

    @FunctionalInterface
    interface Opener {
        FileChannel open(Path file, boolean pastThePageCache) throws IOException;
    }

    /** @param logs the live set of open logs */
    Scrubber(Path logsFolder, Force force, Set<PartitionLog> logs, Clock clock) {
        this(logsFolder, force, logs, clock, Scrubber::open);
    }

    Scrubber(Path logsFolder, Force force, Set<PartitionLog> logs, Clock clock, Opener opener) {
        this.opener = opener;
        this.note = logsFolder.resolve(FILE);
        this.force = force;
        this.logs = logs;
        this.clock = clock;
    }

    /** Starts the thread. Does nothing if scrubbing is disabled, already started or closed. */
    synchronized void start(ScrubSettings settings, DamageListener findings) {
        if (settings.interval().isZero() || work != null || closed) return;
        ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES + BatchScan.ALIGNMENT_BYTES)
                .alignedSlice(BatchScan.ALIGNMENT_BYTES);
        Thread thread = new Thread(this::run, "akkord-scrubber");
        thread.setDaemon(true);
        work = new Work(settings, findings, DiskRate.of(settings::bytesPerSecond), buffer, thread);
        thread.start();
    }

    private synchronized Work work() {
        return Objects.requireNonNull(work);
    }

    private void run() {
        try {
            rest(work().settings().delay().toMillis());
            List<String> lines = CheckedText.read(note).lines();
            if (lines != null) pass = ScrubPass.parse(lines);
            recheckKnownDamage();
            while (!isClosed()) continuePass();
        } catch (InterruptedIOException stopped) {
            LogFiles.LOG.debug("the logs are not read any more");
        } catch (IOException | RuntimeException unexpected) {
            LogFiles.LOG.error("the check of the logs for damage has stopped until the node restarts", unexpected);
        }
    }

    /** Checks again the segments that were damaged when the node last ran; their logs may have been replaced since. */
    private void recheckKnownDamage() throws IOException {
        NavigableMap<String, PartitionLog> open = byName();
        for (Place place : pass.damaged()) {
            PartitionLog log = open.get(place.log());
            pass = pass.whole(place.log());
            if (log != null) scrub(place, log, true);
        }
    }

    private void continuePass() throws IOException {
        long intervalMillis = work().settings().interval().toMillis();
        pass = pass.at(clock.millis(), intervalMillis);
        NavigableMap<String, PartitionLog> open = byName();
        for (Place next = pass.next(open.navigableKeySet()); next != null; next = pass.next(open.navigableKeySet()))
            scrub(next, open.get(next.log()), false);
        if (pass.log() != null) {
            pass = pass.over();
            write();
        }
        restBetween();
    }

    private void restBetween() throws InterruptedIOException {
        rest(Math.min(REST_MILLIS, Math.max(1, work().settings().interval().toMillis())));
    }

    private NavigableMap<String, PartitionLog> byName() {
        NavigableMap<String, PartitionLog> open = new TreeMap<>();
        for (PartitionLog log : logs) open.put(log.folder().getFileName().toString(), log);
        return open;
    }

    /** @param once whether to check only the segment at {@code from}, outside the pass */
    private void scrub(Place from, @Nullable PartitionLog log, boolean once) throws IOException {
        if (log == null) return;
        long offset = Math.max(from.offset(), log.logStartOffset());
        while (true) {
            LogState state = log.state();
            int index = state.indexOf(offset);
            Segment segment = state.segments()[index];
            Fault damaged = damageOf(log, segment);
            if (damaged != null) {
                pass = pass.found(new Place(from.log(), segment.baseOffset()));
                write();
                work().findings()
                        .damaged(
                                log.partition(),
                                damaged.offset(),
                                new DamagedLogException(segment.path(), damaged.position(), damaged.what()));
            }
            if (once) return;
            if (damaged != null || index == state.segments().length - 1) break;
            offset = state.segments()[index + 1].baseOffset();
            pass = pass.reached(from.log(), offset);
            if (segment.size() > 0) write();
        }
        pass = pass.finished(from.log());
    }

    private void write() throws IOException {
        try {
            CheckedText.write(note, pass.lines(), force);
        } catch (IOException fullDisk) {
            LogFiles.LOG.debug("the progress of the check for damage could not be saved", fullDisk);
        }
    }

    /** Null if nothing is wrong, or the segment is not part of the log any more. */
    private @Nullable Fault damageOf(PartitionLog log, Segment segment) throws IOException {
        boolean pastThePageCache = true;
        Work with = work();
        for (int look = 0; look < LOOKS_MAX; look++) {
            LogState state = log.state();
            int index = List.of(state.segments()).indexOf(segment);
            if (index < 0) return null;
            try (FileChannel file = opener.open(segment.path(), pastThePageCache)) {
                BatchScan.Source source = (target, position) -> {
                    with.rate().take(target.remaining());
                    return file.read(target, position);
                };
                Fault fault = new BatchScan(source, with.buffer(), state.readableBytes(index), state.logStartOffset())
                        .run(segment.baseOffset(), state.endOffset(index), log.reader()::epochAt);
                if (fault == null || isUntouchedSince(state, log)) return fault;
            } catch (InterruptedIOException stopped) {
                throw stopped;
            } catch (NoSuchFileException deleted) {
                if (!isUntouchedSince(state, log)) return null;
                return new Fault(0, segment.baseOffset(), "the file is missing");
            } catch (IOException unreadable) {
                if (SystemError.PROCESS_LIMIT.caused(unreadable)) {
                    restBetween();
                    continue;
                }
                if (!pastThePageCache && isUntouchedSince(state, log))
                    return new Fault(0, segment.baseOffset(), "it cannot be read: " + unreadable.getMessage());
                pastThePageCache = false;
            }
        }
        return null;
    }

    /**
     * Whether the log was neither truncated nor closed during the read; both look like damage. Takes the log's lock to
     * wait for a truncation or close in progress.
     */
    private boolean isUntouchedSince(LogState state, PartitionLog log) {
        synchronized (log.lock()) {
            return log.state().segments() == state.segments() && logs.contains(log);
        }
    }

    private static FileChannel open(Path file, boolean pastThePageCache) throws IOException {
        if (pastThePageCache && Files.getFileStore(file).getBlockSize() <= BatchScan.ALIGNMENT_BYTES) {
            try {
                return FileChannel.open(file, StandardOpenOption.READ, ExtendedOpenOption.DIRECT);
            } catch (NoSuchFileException deleted) {
                throw deleted;
            } catch (UnsupportedOperationException | FileSystemException onlyThroughThePageCache) {
                LogFiles.LOG.trace("{} is read through the page cache", file);
            }
        }
        return FileChannel.open(file, StandardOpenOption.READ);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void rest(long millis) throws InterruptedIOException {
        long end = System.nanoTime() + millis * 1_000_000;
        try {
            for (long left = millis; left > 0 && !closed; left = (end - System.nanoTime()) / 1_000_000) wait(left);
        } catch (InterruptedException interrupted) {
            throw new InterruptedIOException("interrupted");
        }
        if (closed) throw new InterruptedIOException("closed");
    }

    /** No file is read any more when this returns. */
    @Override
    public void close() {
        Work ending;
        synchronized (this) {
            closed = true;
            ending = work;
            notifyAll();
        }
        if (ending == null) return;
        ending.rate().close();
        try {
            ending.thread().join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
