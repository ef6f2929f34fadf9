package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes one uncompressed batch of format v2 out of records: base offset 0, times as the records have them. It needs no codec
 * library, so the JVM client's jar has it too. Used by one thread, once.
 */
public final class PlainBatchBuilder {

    // Header and records, the former filled in at the end.
    private byte[] bytes;
    private int end = RecordBatch.HEADER_BYTES;
    private int records;
    private int lastOffsetDelta = -1;
    private long baseTimestamp;
    private long maxTimestamp = Long.MIN_VALUE;

    /** @param capacityBytes how large the batch is likely to become */
    public PlainBatchBuilder(int capacityBytes) {
        this.bytes = new byte[Math.max(RecordBatch.HEADER_BYTES, capacityBytes)];
    }

    /** An upper bound on the encoded size of such a record. */
    public static long sizeInBytesMax(
            @Nullable ByteString key, @Nullable ByteString value, List<RecordHeader> headers) {
        return bodyBytes(10, 5, key, value, headers) + 5;
    }

    public void add(
            long timestampMillis, @Nullable ByteString key, @Nullable ByteString value, List<RecordHeader> headers) {
        addAt(lastOffsetDelta + 1, timestampMillis, key, value, headers);
    }

    /** Adds a record at this distance from the base offset, which must exceed that of the record before. */
    public void addAt(
            int offsetDelta,
            long timestampMillis,
            @Nullable ByteString key,
            @Nullable ByteString value,
            List<RecordHeader> headers) {
        lastOffsetDelta = offsetDelta;
        if (records == 0) baseTimestamp = timestampMillis;
        maxTimestamp = Math.max(maxTimestamp, timestampMillis);
        long delta = timestampMillis - baseTimestamp;
        long body = bodyBytes(Varint.size(delta), Varint.size(offsetDelta), key, value, headers);
        reserve(body + Varint.size(body));
        end = Varint.write(bytes, end, body);
        bytes[end++] = 0; // attributes of the record: none are defined
        end = Varint.write(bytes, end, delta);
        end = Varint.write(bytes, end, offsetDelta);
        write(key);
        write(value);
        end = Varint.write(bytes, end, headers.size());
        for (RecordHeader header : headers) {
            write(header.name());
            write(header.value());
        }
        records++;
    }

    public int records() {
        return records;
    }

    /** The batch so far. Bytes. */
    public int sizeInBytes() {
        return end;
    }

    /** The finished batch, without a producer; big-endian, writable, backed by an array. It must have a record. */
    public ByteBuffer build() {
        return build(RecordBatch.NO_PRODUCER_ID, (short) -1, -1);
    }

    /** The finished batch of an idempotent producer. */
    public ByteBuffer build(long producerId, short epoch, int baseSequence) {
        if (records == 0) throw new IllegalStateException("a batch has at least one record");
        ByteBuffer batch = ByteBuffer.wrap(bytes, 0, end)
                .putInt(8, end - RecordBatch.LENGTH_PREFIX_BYTES)
                .putInt(12, -1) // leader epoch: the partition's to fill in
                .put(16, RecordBatch.MAGIC)
                .putInt(23, lastOffsetDelta)
                .putLong(27, baseTimestamp)
                .putLong(35, maxTimestamp)
                .putInt(57, records);
        RecordBatch.setProducer(batch, 0, producerId, epoch, baseSequence);
        return batch;
    }

    private void reserve(long more) {
        long needed = end + more;
        if (needed > Integer.MAX_VALUE - 8)
            throw new IllegalArgumentException("a batch cannot have " + needed + " bytes");
        if (needed > bytes.length)
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 8, Math.max(needed, 2L * bytes.length)));
    }

    private void write(@Nullable ByteString part) {
        if (part == null) {
            end = Varint.write(bytes, end, -1);
            return;
        }
        end = Varint.write(bytes, end, part.size());
        part.copyTo(bytes, end);
        end += part.size();
    }

    private static long bodyBytes(
            int timestampBytes,
            int offsetBytes,
            @Nullable ByteString key,
            @Nullable ByteString value,
            List<RecordHeader> headers) {
        long body = 1 + timestampBytes + offsetBytes + bytes(key) + bytes(value) + Varint.size(headers.size());
        // Lists of many classes pass here, so the compiler could not remove an iterator.
        for (int at = headers.size() - 1; at >= 0; at--) {
            RecordHeader header = headers.get(at);
            body += bytes(header.name()) + bytes(header.value());
        }
        return body;
    }

    private static long bytes(@Nullable ByteString part) {
        return part == null ? 1 : (long) Varint.size(part.size()) + part.size();
    }
}
