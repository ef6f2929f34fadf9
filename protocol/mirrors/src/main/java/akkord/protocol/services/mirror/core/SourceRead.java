package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.RecordBatch;
import java.nio.ByteBuffer;

/**
 * A source's response to a fetch of one partition, with uncommitted transactions.
 *
 * @param batches may end with a part of a batch, and be empty although the source has more
 * @param lastStableOffset negative if the source does not tell
 * @param hasDeleteHorizons whether the source counts {@code delete.retention.ms} from the compaction that first sees a tombstone or
 *     marker (KIP-534, Kafka 3.1). Older brokers count from the last write to its segment
 */
public record SourceRead(
        ByteBuffer batches, long startOffset, long highWatermark, long lastStableOffset, boolean hasDeleteHorizons) {

    private static final int MAGIC_END = 17;

    /** The batches up to the first that is incomplete or has an old format. */
    public ByteBuffer wholeBatches() {
        return batches.duplicate().limit(wholeEnd());
    }

    /** Whether the first entry has a message format from before Kafka 0.11. All formats have their version in the same place. */
    public boolean beginsWithOldFormat() {
        return batches.remaining() >= MAGIC_END && RecordBatch.magic(batches, batches.position()) < RecordBatch.MAGIC;
    }

    private int wholeEnd() {
        int at = batches.position();
        while (batches.limit() - at >= RecordBatch.HEADER_BYTES
                && RecordBatch.magic(batches, at) == RecordBatch.MAGIC) {
            int size = RecordBatch.sizeInBytes(batches, at);
            if (size < RecordBatch.HEADER_BYTES || size > batches.limit() - at) break;
            at += size;
        }
        return at;
    }
}
