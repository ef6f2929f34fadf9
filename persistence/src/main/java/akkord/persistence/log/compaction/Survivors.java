package akkord.persistence.log.compaction;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordSieve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one pass leaves of each batch; to be asked of all in the order of the log, from its start. A record goes when its key has
 * a later one, when its transaction was aborted, or when it is a deletion whose time is over. A batch without records stays as
 * long as its producer may be known again by it, and a marker as long as there is a batch of its transaction, and then for the
 * time that deletions have. Used by one thread.
 */
public final class Survivors {

    /** What is left of a batch. */
    public enum Left {
        /** All of it. */
        SAME,
        /** {@link Survivors#changed}. */
        CHANGED,
        /** Nothing. */
        GONE
    }

    /** The smallest records, each a deletion, grow by less than two thirds. */
    private static final long GROWING_BYTES_MAX = Integer.MAX_VALUE / 5L * 3;

    private final KeyOffsets keys;
    private final long mappedBelow;
    private final Producers producers;
    private final RecordSieve sieve;
    private final long nowMillis;
    private final long horizonMillis;
    private final boolean keepsDeletions;

    /** By producer, where its last batch in a transaction stands that stays, until the next marker. */
    private final Map<Long, Long> inTransaction = new HashMap<>();

    private boolean mayGrow = true;

    private long unreadableFrom = Long.MAX_VALUE;

    private boolean deletionsGo;
    private ByteBuffer changed = ByteBuffer.allocate(0);

    /**
     * @param mappedBelow {@code keys} know all records below it that were not compacted before; those from it on stay
     * @param deleteRetentionMillis so long a deletion can be read at least
     * @param keepsDeletions and markers, even those whose time is over
     */
    public Survivors(
            KeyOffsets keys,
            long mappedBelow,
            Producers producers,
            RecordSieve sieve,
            long nowMillis,
            long deleteRetentionMillis,
            boolean keepsDeletions) {
        this.keepsDeletions = keepsDeletions;
        this.keys = keys;
        this.mappedBelow = mappedBelow;
        this.producers = producers;
        this.sieve = sieve;
        this.nowMillis = nowMillis;
        boolean endless = deleteRetentionMillis > Long.MAX_VALUE - nowMillis;
        this.horizonMillis = endless ? Long.MAX_VALUE : nowMillis + deleteRetentionMillis;
    }

    /**
     * What comes next is to become one segment, and has so many bytes now. To note how long deletions stay takes room, and a
     * segment cannot be larger than 2 GiB: in one that is almost as large they stay until it is smaller.
     */
    public void intoOneSegment(long bytes) {
        mayGrow = bytes <= GROWING_BYTES_MAX;
    }

    /**
     * @param batches backed by an array from its beginning
     * @param at where a whole batch with a right checksum begins
     * @param aborted whether it is of an aborted transaction
     */
    public Left of(ByteBuffer batches, int at, boolean aborted) throws IOException {
        if (RecordBatch.isControl(batches, at)) return ofMarker(batches, at);
        Left left = RecordBatch.baseOffset(batches, at) >= mappedBelow ? Left.SAME : ofRecords(batches, at, aborted);
        if (left != Left.GONE) stays(batches, at);
        return left;
    }

    /**
     * The first batch that could not be read; {@link Long#MAX_VALUE}: there was none. It may hold what a later deletion has
     * deleted, and would be back without that.
     */
    public long unreadableFrom() {
        return unreadableFrom;
    }

    /** Good until the next question. */
    public ByteBuffer changed() {
        return changed;
    }

    /** What stays even of a batch that is gone, when it is the last of a segment: its header, or all of a marker. */
    public ByteBuffer remainder(ByteBuffer batches, int at) {
        if (RecordBatch.isControl(batches, at)) {
            int size = RecordBatch.sizeInBytes(batches, at);
            return ByteBuffer.allocate(size).put(0, batches, at, size);
        }
        stays(batches, at);
        return RecordSieve.emptied(batches, at);
    }

    private void stays(ByteBuffer batches, int at) {
        if (RecordBatch.isTransactional(batches, at))
            inTransaction.put(RecordBatch.producerId(batches, at), RecordBatch.baseOffset(batches, at));
    }

    private Left ofRecords(ByteBuffer batches, int at, boolean aborted) throws IOException {
        boolean empty = RecordBatch.recordCount(batches, at) == 0;
        if (!empty && !aborted) {
            deletionsGo = unreadableFrom == Long.MAX_VALUE
                    && RecordBatch.hasDeleteHorizon(batches, at)
                    && isOver(batches, at);
            ByteBuffer sifted = sifted(batches, at);
            if (sifted == null) return Left.SAME;
            changed = sifted;
            if (RecordBatch.recordCount(sifted, 0) > 0) return Left.CHANGED;
        }
        if (!producers.need(RecordBatch.baseOffset(batches, at))) return Left.GONE;
        if (empty) return Left.SAME;
        changed = RecordSieve.emptied(batches, at);
        return Left.CHANGED;
    }

    /** One that was written so that nobody can read it, or would take too much memory, stays as it is. */
    private @Nullable ByteBuffer sifted(ByteBuffer batches, int at) throws IOException {
        long horizon = mayGrow ? horizonMillis : RecordSieve.NO_HORIZON;
        try {
            if (batches.hasArray()) return sieve.sift(batches, at, this::stays, horizon);
        } catch (BatchTooLargeException | DamagedBatchException unreadable) {
            // it stays
        }
        unreadableFrom = Math.min(unreadableFrom, RecordBatch.baseOffset(batches, at));
        return null;
    }

    private boolean stays(byte[] bytes, int keyAt, int keyBytes, long offset, boolean hasValue) {
        if (offset >= mappedBelow) return true;
        if (keyBytes < 0) return false;
        return keys.latest(bytes, keyAt, keyBytes) <= offset && (hasValue || !deletionsGo);
    }

    private Left ofMarker(ByteBuffer batches, int at) {
        if (!MarkerBatch.is(batches, at)) return Left.SAME;
        long producerId = RecordBatch.producerId(batches, at);
        long firstOffset = MarkerBatch.firstOffset(batches, at);
        Long last = inTransaction.remove(producerId);
        boolean hasBatches = last != null && (firstOffset == MarkerBatch.NONE || last >= firstOffset);
        if (hasBatches || RecordBatch.baseOffset(batches, at) >= mappedBelow) return Left.SAME;
        if (!RecordBatch.hasDeleteHorizon(batches, at)) {
            int size = RecordBatch.sizeInBytes(batches, at);
            changed = ByteBuffer.allocate(size).put(0, batches, at, size);
            RecordBatch.setDeleteHorizon(changed, 0, horizonMillis);
            RecordBatch.setMaxTimestamp(changed, 0, RecordBatch.maxTimestamp(batches, at));
            return Left.CHANGED;
        }
        return isOver(batches, at) && !producers.needMarker(producerId, MarkerBatch.number(batches, at))
                ? Left.GONE
                : Left.SAME;
    }

    /** Of a batch that says how long its deletions stay. */
    private boolean isOver(ByteBuffer batches, int at) {
        return !keepsDeletions && RecordBatch.baseTimestamp(batches, at) <= nowMillis;
    }
}
