package akkord.protocol.codec;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.LogReader.TimestampedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Searches a batch for a record by timestamp. Decompresses as a stream and skips keys and values, so it needs little
 * memory however large the batch is.
 */
public final class RecordTimes {

    /** Limits the work for one batch: a megabyte of zstd can hold 30 GB. */
    private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

    private RecordTimes() {}

    /**
     * The first record at or after both the time and the offset; empty if the batch has none. A batch that has a valid checksum and
     * cannot be decoded is judged by its header, so that a reader starts at it and misses no record.
     *
     * @param batch one whole batch from position to limit
     * @throws DamagedBatchException the batch has a wrong checksum or header; the message names its offset
     */
    public static Optional<TimestampedOffset> firstAtOrAfter(ByteBuffer batch, long timestampMillis, long fromOffset)
            throws IOException {
        int at = batch.position();
        long baseOffset = RecordBatch.baseOffset(batch, at);
        BatchFault fault = BatchCheck.fault(batch, at, batch.limit());
        if (fault != null)
            throw new DamagedBatchException("the batch at offset " + baseOffset + " is damaged: " + fault.sentence());
        if (RecordBatch.isControl(batch, at)) return Optional.empty();
        try (DecodingPermit permit = DecodingPermit.open();
                RecordHeads records = new RecordHeads(batch, DECOMPRESSED_BYTES_MAX, permit)) {
            for (int left = RecordBatch.recordCount(batch, at); left > 0; left--) {
                records.next();
                long offset = baseOffset + records.offsetDelta();
                long time = RecordBatch.isLogAppendTime(batch, at)
                        ? RecordBatch.maxTimestamp(batch, at)
                        : RecordBatch.baseTimestamp(batch, at) + records.timestampDelta();
                if (offset >= fromOffset && time >= timestampMillis)
                    return Optional.of(
                            new TimestampedOffset(offset, time, RecordBatch.partitionLeaderEpoch(batch, at)));
            }
            return Optional.empty();
        } catch (IOException | RuntimeException unreadable) {
            long latest = RecordBatch.maxTimestamp(batch, at);
            if (latest < timestampMillis || RecordBatch.lastOffset(batch, at) < fromOffset) return Optional.empty();
            return Optional.of(new TimestampedOffset(
                    Math.max(baseOffset, fromOffset), latest, RecordBatch.partitionLeaderEpoch(batch, at)));
        }
    }
}
