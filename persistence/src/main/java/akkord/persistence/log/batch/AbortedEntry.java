package akkord.persistence.log.batch;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the aborted-transaction index.
 *
 * @param openFrom all transactions with later markers begin at or after this offset
 */
public record AbortedEntry(long producerId, long firstOffset, long markerOffset, long openFrom) {

    /** Four longs and a CRC32C. */
    public static final int BYTES = 4 * Long.BYTES + Integer.BYTES;

    /** Null unless the batch is the abort marker of a transaction that has records in this log. */
    public static @Nullable AbortedEntry of(ByteBuffer batches, int at) {
        if (!MarkerBatch.is(batches, at) || MarkerBatch.commits(batches, at)) return null;
        long firstOffset = MarkerBatch.firstOffset(batches, at);
        if (firstOffset == MarkerBatch.NONE) return null;
        return new AbortedEntry(
                RecordBatch.producerId(batches, at),
                firstOffset,
                RecordBatch.baseOffset(batches, at),
                MarkerBatch.openFrom(batches, at));
    }

    public AbortedTransaction transaction() {
        return new AbortedTransaction(producerId, firstOffset, markerOffset);
    }

    public void putTo(ByteBuffer out) {
        int from = out.position();
        out.putLong(producerId).putLong(firstOffset).putLong(markerOffset).putLong(openFrom);
        out.putInt(crc(out, from));
    }

    /** Null if the checksum does not match. */
    public static @Nullable AbortedEntry at(ByteBuffer in, int from) {
        int crcAt = from + BYTES - Integer.BYTES;
        if (in.getInt(crcAt) != crc(in, from)) return null;
        return new AbortedEntry(in.getLong(from), in.getLong(from + 8), in.getLong(from + 16), in.getLong(from + 24));
    }

    private static int crc(ByteBuffer entry, int from) {
        CRC32C crc = new CRC32C();
        crc.update(entry.duplicate().limit(from + BYTES - Integer.BYTES).position(from));
        return (int) crc.getValue();
    }
}
