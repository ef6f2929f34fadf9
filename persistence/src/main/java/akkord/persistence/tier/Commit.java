package akkord.persistence.tier;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A committed transaction with records or its marker in a remote segment. A restore compares these across partitions.
 *
 * @param number the transaction's {@link akkord.protocol.transaction.TransactionNumber}, the same in all its partitions
 * @param markerMillis when its marker was appended to this partition
 */
record Commit(long producerId, int number, long firstOffset, long markerOffset, long markerMillis) {

    static final int BYTES = 4 * Long.BYTES + Integer.BYTES;

    /** Null unless the batch is the commit marker of a transaction that has records in its partition. */
    static @Nullable Commit of(ByteBuffer batches, int at) {
        if (!MarkerBatch.is(batches, at)
                || !MarkerBatch.commits(batches, at)
                || MarkerBatch.firstOffset(batches, at) == MarkerBatch.NONE) return null;
        return new Commit(
                RecordBatch.producerId(batches, at),
                MarkerBatch.number(batches, at),
                MarkerBatch.firstOffset(batches, at),
                RecordBatch.baseOffset(batches, at),
                RecordBatch.maxTimestamp(batches, at));
    }
}
