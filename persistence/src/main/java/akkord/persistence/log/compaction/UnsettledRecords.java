package akkord.persistence.log.compaction;

import akkord.persistence.log.compaction.Survivors.Left;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.offsets.OffsetSet;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Keeps the unsettled messages of a queue's log. It also keeps all transaction markers, because a segment that is not rewritten may depend
 * on them. Not thread-safe.
 */
public final class UnsettledRecords implements BatchRule {

    private final OffsetSet unsettled;
    private final Producers producers;
    private final RecordSieve sieve;
    private ByteBuffer changed = ByteBuffer.allocate(0);

    public UnsettledRecords(OffsetSet unsettled, Producers producers, RecordSieve sieve) {
        this.unsettled = unsettled;
        this.producers = producers;
        this.sieve = sieve;
    }

    @Override
    public Left of(ByteBuffer batches, int at, boolean aborted) throws IOException {
        if (RecordBatch.isControl(batches, at)) return Left.SAME;
        long baseOffset = RecordBatch.baseOffset(batches, at);
        long next = unsettled.next(baseOffset);
        if (next == OffsetSet.NONE || next > RecordBatch.lastOffset(batches, at))
            return producers.need(baseOffset) ? changedTo(remainder(batches, at)) : Left.GONE;
        if (!batches.hasArray()) return Left.SAME;
        try {
            ByteBuffer sifted = sieve.sift(
                    batches,
                    at,
                    (bytes, keyAt, keyBytes, offset, hasValue) -> unsettled.contains(offset),
                    RecordSieve.NO_HORIZON);
            return sifted == null ? Left.SAME : changedTo(sifted);
        } catch (BatchTooLargeException | DamagedBatchException unreadable) {
            return Left.SAME;
        }
    }

    @Override
    public ByteBuffer changed() {
        return changed;
    }

    @Override
    public ByteBuffer remainder(ByteBuffer batches, int at) {
        return Survivors.outsideTransaction(RecordSieve.emptied(batches, at));
    }

    private Left changedTo(ByteBuffer batch) {
        changed = batch;
        return Left.CHANGED;
    }
}
