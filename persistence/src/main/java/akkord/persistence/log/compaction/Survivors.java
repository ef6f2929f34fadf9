package akkord.persistence.log.compaction;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordSieve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one compaction pass keeps of each batch. Call it for every batch in log order, from the log's start, on one thread.
 *
 * <ul>
 *   <li>A record is removed if its key has a later record, or if its transaction was aborted.
 *   <li>A batch that stays loses its transactional attribute, so that it no longer depends on its marker.
 *   <li>A batch without records stays while it is needed to recognise its producer's retries.
 *   <li>A tombstone or marker is removed when it has expired and every replica has compacted past it.
 * </ul>
 */
public final class Survivors implements BatchRule {

    /** How much of a batch is kept. */
    public enum Left {
        /** All of it. */
        SAME,
        /** {@link Survivors#changed}. */
        CHANGED,
        /** Nothing. */
        GONE
    }

    /** A delete horizon makes the smallest tombstones grow by less than two thirds. */
    private static final long GROWING_BYTES_MAX = Integer.MAX_VALUE / 5L * 3;

    private static final long ALL_READ = Long.MAX_VALUE;

    private final KeyOffsets keys;
    private final long mappedBelow;
    private final Producers producers;
    private final RecordSieve sieve;
    private final long nowMillis;
    private final long horizonMillis;
    private final long compactedByAllBelow;

    private boolean mayGrow = true;

    /** The first batch that could not be read. It may depend on any later tombstone or marker, so all of those stay. */
    private long unreadableFrom = ALL_READ;

    /** The offset after the last tombstone or marker that has expired and stays only for other replicas. */
    private long heldBelow;

    /** The offset after the last tombstone or marker that has not expired, and the latest horizon among those. */
    private long unexpiredBelow;

    private long unexpiredUntilMillis;

    /** The delete horizon that the current batch had before this pass, or {@link RecordSieve#NO_HORIZON}. */
    private long batchHorizonMillis;

    private ByteBuffer changed = ByteBuffer.allocate(0);

    /**
     * @param mappedBelow {@code keys} has all dirty records below this offset; records from it on stay. At most the last stable
     *     offset
     * @param deleteRetentionMillis tombstones and markers stay at least this long after the pass that first sees them
     * @param compactedByAllBelow every replica has compacted below this offset; tombstones and markers from it on stay
     */
    public Survivors(
            KeyOffsets keys,
            long mappedBelow,
            Producers producers,
            RecordSieve sieve,
            long nowMillis,
            long deleteRetentionMillis,
            long compactedByAllBelow) {
        this.keys = keys;
        this.mappedBelow = mappedBelow;
        this.producers = producers;
        this.sieve = sieve;
        this.nowMillis = nowMillis;
        boolean endless = deleteRetentionMillis > Long.MAX_VALUE - nowMillis;
        this.horizonMillis = endless ? Long.MAX_VALUE : nowMillis + deleteRetentionMillis;
        this.compactedByAllBelow = compactedByAllBelow;
    }

    /**
     * Announces that the next batches, {@code bytes} in all, become one segment. Delete horizons take room and a segment cannot
     * exceed 2 GiB, so tombstones in a segment of almost that size get no horizon until it has shrunk.
     */
    @Override
    public void intoOneSegment(long bytes) {
        mayGrow = bytes <= GROWING_BYTES_MAX;
    }

    /**
     * @param batches backed by an array from its beginning
     * @param at the position of a whole batch with a valid checksum
     * @param aborted whether the batch belongs to an aborted transaction
     */
    @Override
    public Left of(ByteBuffer batches, int at, boolean aborted) throws IOException {
        if (RecordBatch.baseOffset(batches, at) >= mappedBelow) return Left.SAME;
        batchHorizonMillis = RecordBatch.hasDeleteHorizon(batches, at)
                ? RecordBatch.baseTimestamp(batches, at)
                : RecordSieve.NO_HORIZON;
        if (RecordBatch.isControl(batches, at)) return ofMarker(batches, at);
        if (aborted || RecordBatch.recordCount(batches, at) == 0) return withoutRecords(batches, at);
        return ofRecords(batches, at);
    }

    @Override
    public ByteBuffer changed() {
        return changed;
    }

    /** The part that is kept of a removed batch that is the last of its segment: its header, or all of a marker. */
    @Override
    public ByteBuffer remainder(ByteBuffer batches, int at) {
        return RecordBatch.isControl(batches, at)
                ? copy(batches, at)
                : outsideTransaction(RecordSieve.emptied(batches, at));
    }

    /** The state of the log once all batches have been decided and written. */
    public CompactionState state() {
        long cleanBelow = Math.min(mappedBelow, unreadableFrom);
        if (heldBelow > 0) return new CompactionState(mappedBelow, cleanBelow, heldBelow, nowMillis);
        return new CompactionState(mappedBelow, cleanBelow, unexpiredBelow, unexpiredUntilMillis);
    }

    /** The offset of the first batch that could not be read. */
    public OptionalLong firstUnreadable() {
        return unreadableFrom == ALL_READ ? OptionalLong.empty() : OptionalLong.of(unreadableFrom);
    }

    /** A batch that is malformed, or too large to decompress, stays as it is. */
    private Left ofRecords(ByteBuffer batches, int at) throws IOException {
        if (!batches.hasArray()) return unreadable(batches, at);
        @Nullable ByteBuffer sifted;
        try {
            sifted = sieve.sift(batches, at, this::keeps, mayGrow ? horizonMillis : RecordSieve.NO_HORIZON);
        } catch (BatchTooLargeException | DamagedBatchException cannotRead) {
            return unreadable(batches, at);
        }
        if (sifted == null) return withAllRecords(batches, at);
        if (RecordBatch.recordCount(sifted, 0) == 0) return withoutRecords(batches, at);
        return changedTo(outsideTransaction(sifted));
    }

    private Left unreadable(ByteBuffer batches, int at) {
        unreadableFrom = Math.min(unreadableFrom, RecordBatch.baseOffset(batches, at));
        return Left.SAME;
    }

    private Left withAllRecords(ByteBuffer batches, int at) {
        return RecordBatch.isTransactional(batches, at) ? changedTo(outsideTransaction(copy(batches, at))) : Left.SAME;
    }

    private Left withoutRecords(ByteBuffer batches, int at) {
        if (!producers.need(RecordBatch.baseOffset(batches, at))) return Left.GONE;
        return RecordBatch.recordCount(batches, at) == 0
                ? withAllRecords(batches, at)
                : changedTo(remainder(batches, at));
    }

    private boolean keeps(byte[] bytes, int keyAt, int keyBytes, long offset, boolean hasValue) {
        if (offset >= mappedBelow) return true;
        if (keyBytes < 0 || keys.latest(bytes, keyAt, keyBytes) > offset) return false;
        return hasValue || keepsUntilExpiry(offset);
    }

    private Left ofMarker(ByteBuffer batches, int at) {
        if (!MarkerBatch.is(batches, at)) return Left.SAME;
        boolean needed = producers.needMarker(RecordBatch.producerId(batches, at), MarkerBatch.number(batches, at));
        if (!needed && !keepsUntilExpiry(RecordBatch.baseOffset(batches, at))) return Left.GONE;
        if (RecordBatch.hasDeleteHorizon(batches, at)) return Left.SAME;
        ByteBuffer dated = copy(batches, at);
        RecordBatch.setDeleteHorizon(dated, 0, horizonMillis);
        RecordBatch.setMaxTimestamp(dated, 0, RecordBatch.maxTimestamp(batches, at));
        return changedTo(dated);
    }

    /** Whether the tombstone or marker at {@code offset}, in the current batch, stays. If so, notes what it waits for. */
    private boolean keepsUntilExpiry(long offset) {
        if (unreadableFrom != ALL_READ) return true;
        boolean hasHorizon = batchHorizonMillis != RecordSieve.NO_HORIZON;
        if (hasHorizon && batchHorizonMillis <= nowMillis) {
            if (offset < compactedByAllBelow) return false;
            heldBelow = offset + 1;
        } else if (hasHorizon || mayGrow) {
            unexpiredBelow = offset + 1;
            unexpiredUntilMillis = Math.max(unexpiredUntilMillis, hasHorizon ? batchHorizonMillis : horizonMillis);
        }
        return true;
    }

    private Left changedTo(ByteBuffer batch) {
        changed = batch;
        return Left.CHANGED;
    }

    /**
     * Replicas remove the last batch of a committed transaction at different times. Without the attribute, a batch that is copied
     * from one replica does not open a transaction whose marker another replica has removed.
     */
    static ByteBuffer outsideTransaction(ByteBuffer batch) {
        if (RecordBatch.isTransactional(batch, 0)) RecordBatch.clearTransactional(batch, 0);
        return batch;
    }

    private static ByteBuffer copy(ByteBuffer batches, int at) {
        int size = RecordBatch.sizeInBytes(batches, at);
        return ByteBuffer.allocate(size).put(0, batches, at, size);
    }
}
