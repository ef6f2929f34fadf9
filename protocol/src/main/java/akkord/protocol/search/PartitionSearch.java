package akkord.protocol.search;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.partition.LogPart;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.OffsetOutOfRangeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * One search through one partition's log, done in steps. The remaining work is always one range of offsets. It holds
 * one piece of the log, one decompressed batch and the step's hits in memory. Steps run one at a time, on any thread.
 */
public final class PartitionSearch {

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Conditions conditions;
    private final boolean isNewestFirst;
    private final int pieceBytes;
    private final int decompressedBytesMax;
    private long from;
    private long below;
    /** The last range that the log has classified as one to read or to skip. */
    private LogPart part = new LogPart(0, 0, true);

    private ByteBuffer buffer = NONE;

    /**
     * @param from the first offset to search
     * @param below the exclusive end
     * @param pieceBytes the bytes read at a time; other work gets its turn between pieces
     * @param decompressedBytesMax a batch that decompresses to more counts as unreadable
     */
    public PartitionSearch(
            Conditions conditions,
            boolean isNewestFirst,
            long from,
            long below,
            int pieceBytes,
            int decompressedBytesMax) {
        this.conditions = conditions;
        this.isNewestFirst = isNewestFirst;
        this.from = from;
        this.below = below;
        this.pieceBytes = pieceBytes;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /** The start of the remaining range. */
    public long from() {
        return from;
    }

    /** The exclusive end of the remaining range. */
    public long below() {
        return below;
    }

    public boolean isOver() {
        return from >= below;
    }

    /**
     * Searches until the range is exhausted, {@code step} is full, or {@code mayContinue} returns false after a piece.
     *
     * @param readable the end of the readable log: a batch boundary at or above {@link #below}
     */
    public void next(LogReader log, long readable, SearchStep step, BooleanSupplier mayContinue) throws IOException {
        try {
            do {
                // Skip records that were deleted meanwhile.
                from = Math.max(from, log.logStartOffset());
                if (!isOver()) look(log, readable, step);
            } while (!isOver() && !step.isFull() && mayContinue.getAsBoolean());
        } finally {
            buffer = NONE;
        }
    }

    private void look(LogReader log, long readable, SearchStep step) throws IOException {
        try {
            long next = isNewestFirst ? below - 1 : from;
            if (next < part.from() || next >= part.below())
                part = log.part(next, conditions.sought(isNewestFirst), pieceBytes / 2);
            if (!part.mayHold()) skip(log, step);
            else if (isNewestFirst) searchBackward(log, readable, step);
            else searchForward(log, readable, step);
        } catch (OffsetOutOfRangeException outside) {
            if (log.logStartOffset() <= from) throw outside;
        }
    }

    private void skip(LogReader log, SearchStep step) {
        long before = log.sizeBytes(from, below);
        if (isNewestFirst) below = Math.max(from, part.from());
        else from = Math.min(below, part.below());
        step.skipped(before - log.sizeBytes(from, below));
    }

    private void searchForward(LogReader log, long readable, SearchStep step) throws IOException {
        LogPiece piece = read(log, from, readable, step);
        // compaction may leave nothing up to the end
        if (piece.isEmpty()) from = below;
        for (int batch = 0; batch < piece.count() && !isOver() && !step.isFull(); batch++) {
            long end = piece.endOffset(batch);
            boolean isReadable = piece.search(batch, conditions, decompressedBytesMax, record -> {
                if (record.offset() < from) return true;
                if (record.offset() >= below) return false;
                step.reserve(record);
                step.add(record);
                from = record.offset() + 1;
                return !step.isFull();
            });
            if (!isReadable) step.unreadable(piece.baseOffset(batch));
            if (!step.isFull()) from = Math.min(below, Math.max(from, end));
        }
    }

    private void searchBackward(LogReader log, long readable, SearchStep step) throws IOException {
        long start = Math.max(from, part.from());
        LogPiece piece = read(log, start, readable, step);
        // Where the log's index is sparse, a part is larger than a piece: advance to its last piece.
        while (!piece.isEmpty() && piece.endOffset() < below) {
            long next = piece.endOffset();
            piece = read(log, next, readable, step);
            if (piece.isEmpty() || piece.baseOffset(0) >= below) {
                // The rest of the range is empty.
                below = next;
                return;
            }
            start = next;
        }
        for (int batch = piece.count() - 1; batch >= 0; batch--) {
            if (piece.baseOffset(batch) >= below) continue;
            if (!addBackwards(piece, batch, step)) return;
        }
        below = Math.min(below, start);
    }

    /**
     * Adds as many of the batch's last hits as fit, newest first. Returns whether all fitted and there is room for
     * more.
     */
    private boolean addBackwards(LogPiece piece, int batch, SearchStep step) throws IOException {
        Deque<LogRecord> last = new ArrayDeque<>();
        SearchStep.Room room = step.room();
        boolean isReadable = piece.search(batch, conditions, decompressedBytesMax, record -> {
            if (record.offset() < from) return true;
            if (record.offset() >= below) return false;
            step.reserve(record);
            last.addLast(record);
            room.take(record);
            while (room.isExceeded() && last.size() > 1) room.leave(last.removeFirst());
            return true;
        });
        if (!isReadable) step.unreadable(piece.baseOffset(batch));
        while (!last.isEmpty()) {
            LogRecord record = last.removeLast();
            below = record.offset();
            step.add(record);
        }
        if (step.isFull()) return false;
        below = Math.max(from, Math.min(below, piece.baseOffset(batch)));
        return true;
    }

    private LogPiece read(LogReader log, long offset, long readable, SearchStep step) throws IOException {
        LogPiece piece = LogPiece.read(log, offset, readable, pieceBytes, buffer);
        buffer = piece.bytes();
        step.read(buffer.limit());
        return piece;
    }
}
