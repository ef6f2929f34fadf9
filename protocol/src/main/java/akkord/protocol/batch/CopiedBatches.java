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

    /** The outcome that a batch gives a transaction. */
    public enum Outcome {
        /** It is no marker. */
        NONE,
        ABORT,
        COMMIT
    }

    private static final int MARKER_KEY_BYTES = 4;

    private CopiedBatches() {}

    /**
     * Reads a whole batch that may be a marker in any encoding. {@link MarkerBatch} knows only this cluster's, with its fields at fixed
     * places. Kafka's compaction moves them: it gives a marker a delete horizon, and so a timestamp delta of several bytes.
     */
    public static Outcome outcome(ByteBuffer batch, int at) {
        if (!RecordBatch.isControl(batch, at) || RecordBatch.recordCount(batch, at) == 0) return Outcome.NONE;
        int end = at + RecordBatch.sizeInBytes(batch, at);
        int attributes = afterVarint(batch, at + RecordBatch.HEADER_BYTES, end);
        int offsetDelta = afterVarint(batch, attributes + 1, end);
        int keyLength = afterVarint(batch, offsetDelta, end);
        int key = keyLength + 1;
        if (key + MARKER_KEY_BYTES > end || batch.get(keyLength) != MARKER_KEY_BYTES << 1) return Outcome.NONE;
        return switch (batch.getShort(key + Short.BYTES)) {
            case 0 -> Outcome.ABORT;
            case 1 -> Outcome.COMMIT;
            default -> Outcome.NONE;
        };
    }

    private static int afterVarint(ByteBuffer bytes, int from, int end) {
        int at = from;
        while (at < end && bytes.get(at) < 0) at++;
        return at + 1;
    }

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
}
