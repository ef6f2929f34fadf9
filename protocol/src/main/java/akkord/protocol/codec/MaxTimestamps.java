package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Finds the largest timestamp of a stored batch. Sarama before 1.45.1 leaves it out of the header, and 0.1.0 stored such batches unchanged. */
public final class MaxTimestamps {

    private static final int DECODED_BYTES_MAX = 8 << 20;

    private MaxTimestamps() {}

    /** Whether {@link #of} needs the whole batch, not only its header. */
    public static boolean needsRecords(ByteBuffer batches, int at) {
        return RecordBatch.maxTimestamp(batches, at) < 0
                && RecordBatch.baseTimestamp(batches, at) >= 0
                && RecordBatch.recordCount(batches, at) > 0
                && RecordBatch.sizeInBytes(batches, at) <= DECODED_BYTES_MAX;
    }

    /** Negative if no record with a timestamp can be read. */
    public static long of(ByteBuffer batches, int at) {
        long largest = RecordBatch.maxTimestamp(batches, at);
        if (!needsRecords(batches, at)) return largest;
        int size = RecordBatch.sizeInBytes(batches, at);
        if (size > batches.limit() - at) return largest;
        BatchReader records = new BatchReader(ByteBuffer.allocate(size).put(0, batches, at, size), DECODED_BYTES_MAX);
        try {
            while (records.next()) largest = Math.max(largest, records.timestampMillis());
        } catch (IOException unreadable) {
            // The batch's readers report that.
        }
        return largest;
    }
}
