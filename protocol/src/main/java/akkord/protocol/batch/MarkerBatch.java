package akkord.protocol.batch;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The batch that ends a transaction in a partition: one control record with the key and value of Kafka's end marker. A
 * record header holds the transaction's offsets, so that the log can get all it needs from the marker alone. {@code at}
 * is the buffer index of the batch's first byte.
 */
public final class MarkerBatch {

    /** The size of the largest marker. */
    public static final int BYTES_MAX = 103;

    /** In place of an offset: there is no such transaction. */
    public static final long NONE = -1;

    private static final int BYTES_MIN = 78;
    private static final int RECORD = RecordBatch.HEADER_BYTES;
    private static final int KEY = RECORD + 5;
    private static final int TYPE = KEY + 2;
    private static final int VALUE = KEY + 5;
    private static final int NUMBER = VALUE + 2;
    private static final int HEADERS = VALUE + 6;
    private static final byte[] OFFSETS = "offsets".getBytes(StandardCharsets.UTF_8);
    private static final int FIRST_OFFSET = HEADERS + 3 + OFFSETS.length;
    private static final int OPEN_FROM = FIRST_OFFSET + Long.BYTES;

    private static final int KEY_BYTES = 4;
    private static final int VALUE_BYTES = 6;
    static final short ABORT = 0;
    static final short COMMIT = 1;
    private static final short TRANSACTIONAL_CONTROL = 0x30;

    private MarkerBatch() {}

    /**
     * Builds a marker without offset and leader epoch.
     *
     * @param number the transaction's number; -1 if it is not known
     * @param firstOffset the transaction's first offset in this partition, or {@link #NONE}
     * @param openFrom the lowest first offset of the other open transactions, or {@link #NONE}
     */
    public static ByteBuffer create(
            long producerId,
            short epoch,
            int number,
            boolean commits,
            long timestampMillis,
            long firstOffset,
            long openFrom) {
        int size = firstOffset == NONE ? BYTES_MIN : BYTES_MAX;
        ByteBuffer batch = ByteBuffer.allocate(size);
        batch.putLong(0).putInt(size - RecordBatch.LENGTH_PREFIX_BYTES).putInt(-1);
        batch.put(RecordBatch.MAGIC).putInt(0).putShort(TRANSACTIONAL_CONTROL).putInt(0);
        batch.putLong(timestampMillis).putLong(timestampMillis);
        batch.putLong(producerId).putShort(epoch).putInt(-1).putInt(1);
        batch.put(length(size - RECORD - 1)).put((byte) 0).put((byte) 0).put((byte) 0);
        batch.put(length(KEY_BYTES)).putShort((short) 0).putShort(commits ? COMMIT : ABORT);
        batch.put(length(VALUE_BYTES)).putShort((short) 0).putInt(number);
        if (firstOffset == NONE) {
            batch.put(length(0));
        } else {
            batch.put(length(1)).put(length(OFFSETS.length)).put(OFFSETS);
            batch.put(length(2 * Long.BYTES)).putLong(firstOffset).putLong(openFrom);
        }
        RecordBatch.setMaxTimestamp(batch.flip(), 0, timestampMillis);
        return batch;
    }

    /** As a varint, which is a single byte here. */
    private static byte length(int bytes) {
        return (byte) (bytes << 1);
    }

    /** Whether the batch is a marker. The buffer must hold the whole batch or its first {@link #BYTES_MAX} bytes. */
    public static boolean is(ByteBuffer buffer, int at) {
        return RecordBatch.isControl(buffer, at)
                && RecordBatch.sizeInBytes(buffer, at) >= BYTES_MIN
                && buffer.get(at + KEY - 1) == length(KEY_BYTES)
                && buffer.get(at + VALUE - 1) == length(VALUE_BYTES)
                && (buffer.getShort(at + TYPE) == ABORT || buffer.getShort(at + TYPE) == COMMIT);
    }

    public static boolean commits(ByteBuffer buffer, int at) {
        return buffer.getShort(at + TYPE) == COMMIT;
    }

    /** Turns the marker into an abort marker, and updates the checksum. */
    public static void setAbort(ByteBuffer buffer, int at) {
        buffer.putShort(at + TYPE, ABORT);
        RecordBatch.setMaxTimestamp(buffer, at, RecordBatch.maxTimestamp(buffer, at));
    }

    /** The transaction's number; -1 if it is not known. */
    public static int number(ByteBuffer buffer, int at) {
        return buffer.getInt(at + NUMBER);
    }

    /** Where the transaction begins in this partition; {@link #NONE} if its producer had written nothing here. */
    public static long firstOffset(ByteBuffer buffer, int at) {
        return hasOffsets(buffer, at) ? buffer.getLong(at + FIRST_OFFSET) : NONE;
    }

    /** Every transaction with a later marker begins at or after this offset. */
    public static long openFrom(ByteBuffer buffer, int at) {
        long open = hasOffsets(buffer, at) ? buffer.getLong(at + OPEN_FROM) : NONE;
        return open == NONE ? RecordBatch.lastOffset(buffer, at) + 1 : open;
    }

    private static boolean hasOffsets(ByteBuffer buffer, int at) {
        return RecordBatch.sizeInBytes(buffer, at) == BYTES_MAX && buffer.get(at + HEADERS) == length(1);
    }
}
