package akkord.protocol.search;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.partition.AbortedBatches;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Some batches of a log in memory. They are decompressed one at a time. */
final class LogPiece {

    private final LogSlice slice;
    private final ByteBuffer bytes;
    private final List<Integer> batches = new ArrayList<>();
    private final AbortedBatches aborted;

    private LogPiece(LogReader log, LogSlice slice, ByteBuffer bytes) throws IOException {
        this.slice = slice;
        this.bytes = bytes;
        for (int at = 0; at < bytes.limit(); at += RecordBatch.sizeInBytes(bytes, at)) {
            BatchFault fault = BatchCheck.headerFault(bytes, at, bytes.limit());
            if (fault != null) throw slice.damaged(at, fault.sentence());
            batches.add(at);
        }
        this.aborted = new AbortedBatches(log, isEmpty() ? 0 : baseOffset(0), isEmpty() ? 0 : endOffset());
    }

    /**
     * Reads from the batch that holds {@code offset}, or the next one.
     *
     * @param target the previous piece's buffer, reused if it is large enough
     */
    static LogPiece read(LogReader log, long offset, long below, int bytesMax, ByteBuffer target) throws IOException {
        try (LogSlice slice = log.read(offset, below, bytesMax, true)) {
            ByteBuffer bytes = target.capacity() < slice.length()
                    ? ByteBuffer.allocate(Math.max(slice.length(), bytesMax))
                    : target;
            slice.copyTo(bytes.clear());
            return new LogPiece(log, slice, bytes.flip());
        }
    }

    /** The buffer, for reuse once this piece is no longer needed. */
    ByteBuffer bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    int count() {
        return batches.size();
    }

    long baseOffset(int batch) {
        return RecordBatch.baseOffset(bytes, batches.get(batch));
    }

    long endOffset(int batch) {
        return RecordBatch.lastOffset(bytes, batches.get(batch)) + 1;
    }

    /** The offset after the last batch. */
    long endOffset() {
        return endOffset(count() - 1);
    }

    /**
     * Passes a batch's hits to {@code taker}, in order, until it returns false. Returns false if the batch was written
     * malformed or is too large to decompress.
     */
    boolean search(int batch, Conditions conditions, int decompressedBytesMax, Predicate<LogRecord> taker)
            throws IOException {
        int at = batches.get(batch);
        if (!conditions.mayHoldIn(RecordBatch.maxTimestamp(bytes, at))) return true;
        int end = Math.min(bytes.limit(), at + RecordBatch.sizeInBytes(bytes, at));
        ByteBuffer one = bytes.duplicate().position(at).limit(end);
        DecodingPermit permit = DecodingPermit.open();
        BatchReader records = new BatchReader(
                one,
                decompressedBytesMax,
                conditions.includesAborted() ? BatchReader.Filter.NONE : aborted::has,
                permit);
        try (permit) {
            while (records.next()) {
                LogRecord found = conditions.find(records);
                if (found != null && !taker.test(found)) return true;
            }
            return true;
        } catch (DamagedBatchException damaged) {
            if (!records.isAsWritten())
                throw slice.damaged(at, String.valueOf(damaged.getMessage())).onlyInBatchUpTo(endOffset(batch) - 1);
            return false;
        } catch (BatchTooLargeException tooLarge) {
            return false;
        }
    }
}
