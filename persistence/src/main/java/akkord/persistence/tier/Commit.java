package akkord.persistence.tier;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.transaction.TransactionNumber;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A committed transaction with records or its marker in a remote segment. A restore compares these across partitions.
 *
 * @param number the transaction's {@link akkord.protocol.transaction.TransactionNumber}
 * @param markerMillis when its marker was appended to this partition
 */
record Commit(long producerId, int number, long firstOffset, long markerOffset, long markerMillis) {

    static final int BYTES = 4 * Long.BYTES + Integer.BYTES;

    /** Whether the number is the same in all partitions of the transaction. That depends on the source for a mirrored one. */
    boolean hasSharedNumber() {
        return isShared(number);
    }

    /** The same for another number of this producer. */
    boolean isShared(int other) {
        return CopiedBatches.isCopied(producerId)
                ? CopiedBatches.isSharedNumber(other)
                : other != TransactionNumber.NONE;
    }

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
