package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a log's table of producers in step with its batches: {@code <offset>.snapshot} holds the table as of that
 * offset, and what the log has behind it is read from the batches' headers. Only the log's owner calls it.
 */
final class ProducerStates {

    /** The newest, and one to fall back to. */
    private static final int SNAPSHOTS_KEPT = 2;

    private final ProducerTable table;
    private final Path folder;
    private final Clock clock;
    private boolean rolled;
    /** The offset of the newest valid snapshot; -1 if there is none. */
    private long snapshotOffset = -1;

    ProducerStates(Path folder, Clock clock, LogBounds bounds) {
        this.folder = folder;
        this.clock = clock;
        this.table = new ProducerTable(bounds.producersMax(), bounds.state());
    }

    ProducerTable table() {
        return table;
    }

    /**
     * Rebuilds the table from the newest valid snapshot and the batches after it. Deletes snapshots beyond the log end.
     */
    void recover(LogState state, SegmentReader reader) throws IOException {
        table.load(ProducerSnapshot.EMPTY);
        snapshotOffset = -1;
        long from = state.logStartOffset();
        for (long offset : newestFirst()) {
            boolean isInLog = offset >= state.logStartOffset() && offset <= state.logEndOffset();
            ProducerSnapshot snapshot = isInLog ? read(offset) : null;
            if (snapshot != null) {
                table.load(snapshot);
                from = offset;
                snapshotOffset = offset;
                break;
            }
            Files.deleteIfExists(file(offset));
        }
        if (from < state.logEndOffset()) replay(state, from, reader);
    }

    /**
     * Adjusts the table after a truncation. A short one can usually be undone in memory; otherwise the table is
     * recovered.
     */
    void truncated(LogState state, SegmentReader reader) throws IOException {
        if (snapshotOffset > state.logEndOffset()) snapshotOffset = -1;
        if (!table.cutTo(state.logEndOffset())) recover(state, reader);
    }

    private @Nullable ProducerSnapshot read(long offset) throws IOException {
        ProducerSnapshot snapshot = ProducerSnapshot.decode(Files.readAllBytes(file(offset)), offset);
        if (snapshot == null) LogFiles.LOG.warn("{} is damaged: the producers are read from before it", file(offset));
        return snapshot;
    }

    private void replay(LogState state, long from, SegmentReader reader) throws IOException {
        int first = state.indexOf(from);
        long position;
        try (LogSlice slice = reader.read(from, state.logEndOffset(), 0, true)) {
            position = slice.position();
        }
        for (int i = first; i < state.segments().length; i++) {
            replay(state.segments()[i], i == first ? position : 0, state.readableBytes(i));
        }
    }

    private void replay(Segment segment, long position, int end) throws IOException {
        if (position >= end) return;
        long nowMillis = clock.millis();
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), position, end);
            while (walk.read()) {
                walk.replay(table, nowMillis);
                walk.advance();
            }
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment.path(), damage.position, damage.what);
        }
    }

    /** Called after a roll. The next append writes a snapshot, so that recovery has less to replay. */
    void rolled() {
        rolled = true;
    }

    /**
     * Stages batches that another leader has validated; a leader has staged its own already. Call it before the write,
     * which consumes the buffers.
     */
    void appending(ByteBuffer[] batches) {
        if (table.hasStaged()) return;
        long nowMillis = 0;
        for (ByteBuffer buffer : batches) {
            for (int at = buffer.position(); at < buffer.limit(); at += RecordBatch.sizeInBytes(buffer, at)) {
                if (RecordBatch.producerId(buffer, at) < 0) continue;
                if (nowMillis == 0) nowMillis = clock.millis();
                table.stageJudged(buffer, at, nowMillis);
            }
        }
    }

    /** Commits the staged batches once they are in the log. */
    void appended(long logEndOffset) {
        table.commit();
        if (rolled) snapshot(logEndOffset);
    }

    /** Writes a snapshot unless there is one for this offset, so that recovery replays only later batches. */
    void checkpoint(long logEndOffset) {
        if (logEndOffset != snapshotOffset) snapshot(logEndOffset);
    }

    /** Writes a snapshot. It is not forced: one that a crash has damaged fails its checksum and is ignored. */
    void snapshot(long logEndOffset) {
        table.rollBack(logEndOffset);
        rolled = false;
        try {
            Path file = file(logEndOffset);
            Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
            Files.write(fresh, table.snapshot().encode(logEndOffset).array());
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            snapshotOffset = logEndOffset;
            List<Long> all = newestFirst();
            for (int i = SNAPSHOTS_KEPT; i < all.size(); i++) Files.deleteIfExists(file(all.get(i)));
        } catch (IOException trouble) {
            LogFiles.LOG.warn("a snapshot of the producers of {} could not be written", folder, trouble);
        }
    }

    /**
     * Writes a snapshot and deletes those below {@code changing}. Replaying from them would need batches and markers
     * that compaction is about to remove.
     */
    void snapshotBefore(long changing, long logEndOffset) throws IOException {
        checkpoint(logEndOffset);
        if (snapshotOffset != logEndOffset) throw new IOException("no snapshot of the producers can be written");
        for (long offset : newestFirst()) if (offset < changing) Files.deleteIfExists(file(offset));
    }

    /** Before the log is cut to {@code logEndOffset}: later snapshots would name batches that are gone. */
    void dropAbove(long logEndOffset) throws IOException {
        for (long offset : newestFirst()) if (offset > logEndOffset) Files.deleteIfExists(file(offset));
    }

    /** Deletes the snapshots below the log start, from which no replay is possible any more. */
    void startMoved(long logStartOffset, long logEndOffset) throws IOException {
        List<Long> all = newestFirst();
        if (all.isEmpty() || all.get(0) < logStartOffset) snapshot(logEndOffset);
        for (long offset : all) if (offset < logStartOffset) Files.deleteIfExists(file(offset));
    }

    private Path file(long offset) {
        return LogFiles.file(folder, offset, LogFiles.SNAPSHOT_SUFFIX);
    }

    private List<Long> newestFirst() throws IOException {
        List<Long> offsets = new ArrayList<>();
        try (Stream<Path> names = Files.list(folder)) {
            names.mapToLong(name -> LogFiles.offset(name, LogFiles.SNAPSHOT_SUFFIX))
                    .filter(offset -> offset >= 0)
                    .forEach(offsets::add);
        }
        offsets.sort(Comparator.reverseOrder());
        return offsets;
    }
}
