package akkord.protocol.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Batches that were written in another cluster and are stored here at the same offsets, by a mirror or a restore. {@code at} is the
 * buffer index of a batch's first byte.
 */
public final class CopiedBatches {

    /** Set in the producer id of every copied batch. The controller counts ids up from 0, and never reaches it. */
    public static final long COPIED_PRODUCER = 1L << 62;

    /** The most offsets that one batch spans, so that it fits the relative offsets of a segment. */
    public static final int BATCH_OFFSETS_MAX = 1 << 30;

    /** The longest gap that is filled. */
    public static final long GAP_OFFSETS_MAX = 1L << 40;

    /** Set in the number of a copied marker if all markers of its transaction have that number. Other markers are only counted. */
    private static final int SHARED_NUMBER = 1 << 29;

    private CopiedBatches() {}

    public static boolean isCopied(long producerId) {
        return producerId >= COPIED_PRODUCER;
    }

    /** The id that a producer of another cluster has here. */
    public static long producerId(long sourceId) {
        return sourceId < 0 ? sourceId : sourceId | COPIED_PRODUCER;
    }

    /**
     * Describes the first fault of the batches from position to limit, or returns null. Each must be whole, have a valid checksum,
     * and begin after its predecessor.
     *
     * @param fromOffset no batch may begin below it
     */
    public static @Nullable String fault(ByteBuffer batches, long fromOffset) {
        long next = fromOffset;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            BatchFault fault = BatchCheck.fault(batches, at, batches.limit());
            if (fault != null) return "the batch at or after offset " + next + " is invalid: " + fault;
            long base = RecordBatch.baseOffset(batches, at);
            if (base < next) return "a batch begins at offset " + base + ", below " + next;
            if (base - next > GAP_OFFSETS_MAX || RecordBatch.lastOffsetDelta(batches, at) >= BATCH_OFFSETS_MAX)
                return "the batch at offset " + base + " leaves too long a gap after " + next;
            next = RecordBatch.lastOffset(batches, at) + 1;
        }
        return null;
    }

    /**
     * Changes a valid batch in place to the form in which it is stored. Applying this twice changes nothing more.
     *
     * <ul>
     *   <li>The producer id gets {@link #COPIED_PRODUCER}.
     *   <li>A delete horizon is cleared, since each cluster compacts by itself. The records keep their timestamps.
     *   <li>An empty batch opens no transaction.
     * </ul>
     */
    public static void adopt(ByteBuffer batch, int at) {
        if (RecordBatch.hasDeleteHorizon(batch, at)) RecordBatch.clearDeleteHorizon(batch, at);
        if (RecordBatch.recordCount(batch, at) == 0
                && RecordBatch.isTransactional(batch, at)
                && !RecordBatch.isControl(batch, at)) RecordBatch.clearTransactional(batch, at);
        long id = RecordBatch.producerId(batch, at);
        if (producerId(id) == id) return;
        RecordBatch.setProducer(
                batch, at, producerId(id), RecordBatch.producerEpoch(batch, at), RecordBatch.baseSequence(batch, at));
    }

    /**
     * Whether the whole batch is a transaction's marker. Unlike {@link MarkerBatch#is}, it also knows one that Kafka's cleaner has
     * given a delete horizon, which makes the record's timestamp delta longer.
     */
    public static boolean isMarker(ByteBuffer batch, int at) {
        int type = controlType(batch, at);
        return type == MarkerBatch.ABORT || type == MarkerBatch.COMMIT;
    }

    /** Whether the whole batch is a marker that commits. */
    public static boolean commits(ByteBuffer batch, int at) {
        return controlType(batch, at) == MarkerBatch.COMMIT;
    }

    /** The type in the key of a control record; -1 if the batch has none. */
    private static int controlType(ByteBuffer batch, int at) {
        if (!RecordBatch.isControl(batch, at)) return -1;
        int end = at + RecordBatch.sizeInBytes(batch, at);
        int attributes = afterVarint(batch, at + RecordBatch.HEADER_BYTES, end);
        int offsetDelta = afterVarint(batch, attributes + 1, end);
        int key = afterVarint(batch, afterVarint(batch, offsetDelta, end), end);
        // The key is a version and a type.
        return end - key < 2 * Short.BYTES ? -1 : batch.getShort(key + Short.BYTES);
    }

    private static int afterVarint(ByteBuffer batch, int at, int end) {
        int last = at;
        while (last < end && batch.get(last) < 0) last++;
        return last + 1;
    }

    /** A batch without records, producer or timestamp that spans {@code offsets} offsets from {@code baseOffset} on. */
    public static ByteBuffer filler(long baseOffset, int offsets) {
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        batch.putLong(baseOffset)
                .putInt(RecordBatch.HEADER_BYTES - RecordBatch.LENGTH_PREFIX_BYTES)
                .putInt(-1);
        batch.put(RecordBatch.MAGIC).putInt(0).putShort((short) 0).putInt(offsets - 1);
        batch.putLong(RecordBatch.NO_TIMESTAMP).putLong(RecordBatch.NO_TIMESTAMP);
        batch.putLong(RecordBatch.NO_PRODUCER_ID)
                .putShort((short) -1)
                .putInt(-1)
                .putInt(0);
        RecordBatch.setMaxTimestamp(batch.flip(), 0, RecordBatch.NO_TIMESTAMP);
        return batch;
    }

    /** Whether the number of a copied producer's marker is the same in all partitions of its transaction. */
    public static boolean isSharedNumber(int number) {
        return number >= 0 && (number & SHARED_NUMBER) != 0;
    }

    /** The number of a copied marker whose transaction cannot be identified, after the producer's last number in the partition. */
    public static int countedNumber(int last) {
        return (last + 1) & (SHARED_NUMBER - 1);
    }

    /**
     * Returns the number by which the source's marker identifies its transaction, or -1. Akkord's markers have one. With Kafka's second
     * version of transactions (KIP-890) the epoch is one, because each marker raises it. Kafka's older markers have none.
     *
     * @param recordsEpoch the producer epoch of the transaction's records
     */
    public static int sharedNumber(ByteBuffer marker, int at, short recordsEpoch) {
        if (MarkerBatch.is(marker, at) && MarkerBatch.firstOffset(marker, at) != MarkerBatch.NONE) {
            int number = MarkerBatch.number(marker, at);
            boolean identifies = isCopied(RecordBatch.producerId(marker, at)) ? isSharedNumber(number) : number >= 0;
            return identifies ? number | SHARED_NUMBER : -1;
        }
        short epoch = RecordBatch.producerEpoch(marker, at);
        return epoch > recordsEpoch ? epoch | SHARED_NUMBER : -1;
    }
}
