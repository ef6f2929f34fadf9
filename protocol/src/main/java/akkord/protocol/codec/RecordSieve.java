package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from batches. The remaining records keep their offsets and timestamps, and the batch keeps its first
 * and last offset, producer, sequence and codec. Most records are copied without being re-encoded. Not thread-safe.
 */
public final class RecordSieve {

    /**
     * No delete horizon. The horizon, stored in the batch, is the time until which its tombstones are kept (KIP-534).
     */
    public static final long NO_HORIZON = -1;

    /** Decides which records to keep. */
    @FunctionalInterface
    public interface Rule {

        /**
         * Whether the record stays.
         *
         * @param bytes hold its key from {@code keyAt} on
         * @param keyBytes -1: it has no key
         */
        boolean keeps(byte[] bytes, int keyAt, int keyBytes, long offset, boolean hasValue);
    }

    private final int decompressedBytesMax;
    private byte[] kept = new byte[0];
    private int keptBytes;
    private int keptCount;
    private long latest;
    private boolean tombstones;

    // The parser's position in the current batch.
    private byte[] plain = new byte[0];
    private int end;
    private int at;
    private int recordEnd;

    /** @param decompressedBytesMax of one batch */
    public RecordSieve(int decompressedBytesMax) {
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /**
     * Passes every record of the batch at {@code from} to {@code rule}, and ignores the results.
     *
     * @param batches backed by an array from its beginning
     * @throws BatchTooLargeException if the batch decompresses to more than the limit
     * @throws DamagedBatchException if its records cannot be read
     */
    public void show(ByteBuffer batches, int from, Rule rule) throws IOException {
        unpack(batches, from);
        long baseOffset = RecordBatch.baseOffset(batches, from);
        for (int left = RecordBatch.recordCount(batches, from); left > 0; left--) keeps(baseOffset, rule);
    }

    /**
     * Returns the batch at {@code from} with only the records that {@code rule} keeps; null if it is unchanged. The
     * buffer is valid until the next call.
     *
     * @param horizonMillis the delete horizon to set if the batch has tombstones and no horizon yet, or {@link
     *     #NO_HORIZON} to set none. Setting it can make each record a few bytes larger
     * @throws BatchTooLargeException if the batch decompresses to more than the limit
     * @throws DamagedBatchException if its records cannot be read
     */
    public @Nullable ByteBuffer sift(ByteBuffer batches, int from, Rule rule, long horizonMillis) throws IOException {
        unpack(batches, from);
        int count = RecordBatch.recordCount(batches, from);
        if (count > end - at) throw damaged();
        long baseOffset = RecordBatch.baseOffset(batches, from);
        boolean[] stays = new boolean[count];
        int first = at;
        keptCount = 0;
        tombstones = false;
        for (int i = 0; i < count; i++) {
            stays[i] = keeps(baseOffset, rule);
            if (stays[i]) keptCount++;
        }
        if (recordEnd != end) throw damaged();
        boolean setsHorizon = tombstones && horizonMillis != NO_HORIZON && !RecordBatch.hasDeleteHorizon(batches, from);
        if (keptCount == count && !setsHorizon) return null;
        if (keptCount == 0) return emptied(batches, from);
        recordEnd = first;
        copy(stays, RecordBatch.baseTimestamp(batches, from), setsHorizon ? horizonMillis : NO_HORIZON);
        return packed(batches, from, setsHorizon ? horizonMillis : NO_HORIZON);
    }

    /** The header alone of the whole batch at {@code from}: its offsets, producer and sequence, and no record. */
    public static ByteBuffer emptied(ByteBuffer batches, int from) {
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        header.put(0, batches, from, RecordBatch.HEADER_BYTES);
        RecordBatch.setDeleteHorizon(header, 0, RecordBatch.NO_TIMESTAMP);
        RecordBatch.setRecords(header, 0, 0, RecordBatch.HEADER_BYTES, 0, RecordBatch.NO_TIMESTAMP);
        return header;
    }

    private void unpack(ByteBuffer batches, int from) throws IOException {
        BatchCompression codec = BatchCompression.of(RecordBatch.compressionCodec(batches, from));
        int records = from + RecordBatch.HEADER_BYTES;
        int behind = from + RecordBatch.sizeInBytes(batches, from);
        if (codec == BatchCompression.NONE) {
            plain = batches.array();
            recordEnd = records;
            end = behind;
        } else {
            ByteBuffer compressed =
                    batches.duplicate().limit(behind).position(records).slice();
            plain = codec.decompress(compressed, decompressedBytesMax, DecodingPermit.UNLIMITED);
            recordEnd = 0;
            end = plain.length;
        }
        at = recordEnd;
    }

    /** Goes to the next record and asks the rule. */
    private boolean keeps(long baseOffset, Rule rule) throws DamagedBatchException {
        next();
        varint(); // time
        long offset = baseOffset + varint();
        int keyBytes = length();
        int keyAt = at;
        at += Math.max(keyBytes, 0);
        boolean hasValue = length() >= 0;
        boolean keeps = rule.keeps(plain, keyAt, keyBytes, offset, hasValue);
        if (keeps && !hasValue) tombstones = true;
        return keeps;
    }

    /** Moves to the next record, past its length and attributes. */
    private void next() throws DamagedBatchException {
        at = recordEnd;
        recordEnd = end;
        int length = length();
        if (length < 1) throw damaged();
        recordEnd = at + length;
        at++;
    }

    private void copy(boolean[] stays, long baseTimestamp, long newBase) throws DamagedBatchException {
        int room = end - recordEnd + stays.length * 2 * Long.BYTES;
        if (kept.length < room) kept = new byte[room];
        keptBytes = 0;
        latest = RecordBatch.NO_TIMESTAMP;
        for (boolean one : stays) {
            int from = recordEnd;
            next();
            int attributes = at - 1;
            long timestamp = baseTimestamp + varint();
            if (!one) continue;
            latest = Math.max(latest, timestamp);
            if (newBase == NO_HORIZON) copy(from, recordEnd);
            else copyDated(attributes, timestamp - newBase);
        }
    }

    /** Copies the current record with a new timestamp delta. */
    private void copyDated(int attributes, long timestampDelta) {
        int rest = recordEnd - at;
        keptBytes = Varint.write(kept, keptBytes, 1L + Varint.size(timestampDelta) + rest);
        kept[keptBytes++] = plain[attributes];
        keptBytes = Varint.write(kept, keptBytes, timestampDelta);
        copy(at, recordEnd);
    }

    private void copy(int from, int to) {
        System.arraycopy(plain, from, kept, keptBytes, to - from);
        keptBytes += to - from;
    }

    private ByteBuffer packed(ByteBuffer batches, int from, long newBase) throws DamagedBatchException {
        int codec = RecordBatch.compressionCodec(batches, from);
        ByteBuffer batch = codec == 0
                ? ByteBuffer.allocate(RecordBatch.HEADER_BYTES + keptBytes)
                        .put(RecordBatch.HEADER_BYTES, kept, 0, keptBytes)
                : BatchCompression.of(codec).compress(kept, keptBytes, RecordBatch.HEADER_BYTES);
        batch.put(0, batches, from, RecordBatch.HEADER_BYTES);
        if (newBase != NO_HORIZON) RecordBatch.setDeleteHorizon(batch, 0, newBase);
        boolean appendTime = RecordBatch.isLogAppendTime(batches, from);
        long maxTimestamp = appendTime ? RecordBatch.maxTimestamp(batches, from) : latest;
        RecordBatch.setRecords(batch, 0, codec, batch.limit(), keptCount, maxTimestamp);
        return batch;
    }

    /** A length, or a count of things that take at least a byte each: never more than there is left. -1: absent. */
    private int length() throws DamagedBatchException {
        long length = varint();
        if (length < -1 || length > recordEnd - at) throw damaged();
        return (int) length;
    }

    private long varint() throws DamagedBatchException {
        long zigzag = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            if (at >= recordEnd) throw damaged();
            byte next = plain[at++];
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) return (zigzag >>> 1) ^ -(zigzag & 1);
        }
        throw damaged();
    }

    private static DamagedBatchException damaged() {
        return new DamagedBatchException("the records of a batch do not fit its length");
    }
}
