package akkord.persistence.log.producers;

import akkord.persistence.log.producers.ProducerVerdict.Fits;
import akkord.persistence.log.producers.ProducerVerdict.Refused;
import akkord.persistence.log.producers.ProducerVerdict.Repeated;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.StateBudget;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of one log, by the rules of Kafka 4: a batch must continue its producer's sequence, a
 * duplicate of a recent batch is detected, and a new epoch begins with sequence 0. An unknown producer may begin with
 * any sequence, since its batches may have been deleted or its state expired. Older duplicates are detected too, though
 * without their offsets: after a leader change, a client may write any number of batches to the new leader before it
 * retries those that it had sent to the old one.
 *
 * <p>The first transactional batch opens a transaction. A marker ({@link MarkerBatch}) ends it and gives the producer's
 * next epoch.
 *
 * <p>Batches are {@link #stage staged} before a write, so that those of one gathered write see each other, and are
 * committed or rolled back after it. Above the limit, the least recently used producers are evicted. Not thread-safe.
 */
public final class ProducerTable {

    private static final int PRODUCERS_EXPECTED = 2;
    private static final float LOAD_FACTOR = 0.75f;

    /** The heap of a producer with all its remembered batches. */
    private static final int PRODUCER_BYTES = 700;
    /** A log with fewer producers may use the budget's reserve. */
    private static final int FEW_PRODUCERS = 32;
    /** Without memory, a producer is forgotten after this idle time. Clients give up their retries after two to five minutes. */
    private static final long RETRIES_END_MILLIS = 300_000;

    private final StateAccount memory;
    private final ProducerOrder order;
    private final int producersMax;
    /** In access order, the most recently used last. */
    private final Map<Long, Slot> slots = new LinkedHashMap<>(PRODUCERS_EXPECTED, LOAD_FACTOR, true);

    private final List<Undo> staged = new ArrayList<>();
    private final UnstableTransactions transactions = new UnstableTransactions();
    /** At least the offset of the log's last marker; -1 if there is none. */
    private long newestMarker = -1;

    /** @param producersMax the most producers to remember */
    public ProducerTable(int producersMax) {
        this(producersMax, StateBudget.unlimited());
    }

    /** @param budget counts the producers until {@link #release} */
    public ProducerTable(int producersMax, StateBudget budget) {
        this.producersMax = producersMax;
        this.memory = budget.open(StateKind.PRODUCERS, FEW_PRODUCERS * PRODUCER_BYTES);
        this.order = new ProducerOrder(budget);
    }

    /** The producers that the leader has refused. They share this table's budget, and expire with it. */
    public ProducerOrder order() {
        return order;
    }

    /** Called when the log is closed. Any thread. */
    public void release() {
        memory.close();
        order.release();
    }

    private static final class Slot {
        private @Nullable ProducerEntry entry;
    }

    private record Undo(
            long producerId, Slot slot, @Nullable ProducerEntry before, long baseOffset) {}

    /** Whether the first batch's producer has a known sequence; true if it is not idempotent. */
    public boolean knows(ByteBuffer batches) {
        long producerId = RecordBatch.producerId(batches, batches.position());
        if (producerId < 0) return true;
        ProducerEntry known = find(producerId);
        return known != null && !known.takesAnySequence();
    }

    /** For batches that are not transactional, or whose transaction has already begun in this log. */
    public ProducerVerdict stage(ByteBuffer batches, long nowMillis) {
        return stage(batches, TransactionNumber.NONE, nowMillis);
    }

    /**
     * Validates the batches of one append, which already have offsets and timestamps, and stages them if they fit.
     *
     * @param transaction the {@link TransactionNumber} of the transaction that they may begin
     */
    public ProducerVerdict stage(ByteBuffer batches, int transaction, long nowMillis) {
        int savepoint = staged.size();
        Repeated first = null;
        Repeated last = null;
        boolean fresh = false;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            ProducerVerdict verdict = stageOne(batches, at, transaction, nowMillis);
            if (verdict instanceof Refused) return undo(savepoint, verdict);
            if (verdict instanceof Repeated repeated) {
                if (first == null) first = repeated;
                last = repeated;
            } else {
                fresh = true;
            }
        }
        if (first == null || last == null) return Fits.FITS;
        if (fresh) return undo(savepoint, halfRepeated());
        return new Repeated(first.baseOffset(), last.lastOffset(), last.timestampMillis());
    }

    private static Refused halfRepeated() {
        return new Refused(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "some of the batches are in the log already and some are not; send them one by one");
    }

    private ProducerVerdict stageOne(ByteBuffer batches, int at, int transaction, long nowMillis) {
        long producerId = RecordBatch.producerId(batches, at);
        if (producerId < 0) return Fits.FITS;
        Slot slot = slots.get(producerId);
        ProducerEntry before = slot == null ? null : slot.entry;
        short epoch = RecordBatch.producerEpoch(batches, at);
        BatchMark mark = mark(batches, at);
        boolean transactional = RecordBatch.isTransactional(batches, at);
        ProducerVerdict verdict = before == null ? Fits.FITS : ProducerRules.judge(before, epoch, mark);
        if (verdict == Fits.FITS)
            verdict = ProducerRules.judgeTransaction(before, producerId, epoch, transactional, transaction);
        if (verdict == Fits.FITS && slot == null && !makeRoom(nowMillis)) {
            Refusal why = memory.refuse();
            return new Refused(why.code(), why.message());
        }
        if (verdict == Fits.FITS) {
            ProducerEntry next = ProducerEntry.after(before, producerId, epoch, mark, transactional, nowMillis);
            stage(slot, next.inTransaction(transaction), mark.baseOffset());
        }
        return verdict;
    }

    /** Finds memory for one more producer. It never takes that of one that may still retry, whose records would be stored twice. */
    private boolean makeRoom(long nowMillis) {
        if (slots.size() < PRODUCERS_EXPECTED || slots.size() >= producersMax) return true;
        long room = slots.size() < FEW_PRODUCERS ? memory.roomToResumeBytes() : memory.roomBySizeBytes();
        if (room >= PRODUCER_BYTES) return true;
        for (Iterator<Slot> oldestFirst = slots.values().iterator(); oldestFirst.hasNext(); ) {
            if (!isIdle(oldestFirst.next(), nowMillis, RETRIES_END_MILLIS)) continue;
            oldestFirst.remove();
            return true;
        }
        return false;
    }

    private static boolean isIdle(Slot slot, long nowMillis, long forMillis) {
        return slot.entry != null && slot.entry.mayBeForgotten() && nowMillis - slot.entry.seenMillis() >= forMillis;
    }

    /** The first few producers are part of a replica's own size. */
    private void count() {
        memory.set((long) PRODUCER_BYTES * Math.max(0, slots.size() - PRODUCERS_EXPECTED));
    }

    private void stage(@Nullable Slot known, ProducerEntry next, long offset) {
        Slot slot = known != null ? known : newSlot(next.producerId());
        ProducerEntry before = slot.entry;
        staged.add(new Undo(next.producerId(), slot, before, offset));
        slot.entry = next;
        if (before != null && before.isInTransaction()) {
            if (!next.isInTransaction()) transactions.ended(before.transactionFirstOffset(), offset);
        } else if (next.isInTransaction()) {
            transactions.began(next.transactionFirstOffset());
        }
    }

    private Slot newSlot(long producerId) {
        Slot slot = new Slot();
        slots.put(producerId, slot);
        count();
        return slot;
    }

    private static BatchMark mark(ByteBuffer batches, int at) {
        int base = RecordBatch.baseSequence(batches, at);
        return new BatchMark(
                base,
                (base + RecordBatch.lastOffsetDelta(batches, at)) & Integer.MAX_VALUE,
                RecordBatch.baseOffset(batches, at),
                RecordBatch.lastOffset(batches, at),
                RecordBatch.maxTimestamp(batches, at));
    }

    private ProducerVerdict undo(int savepoint, ProducerVerdict why) {
        while (staged.size() > savepoint) undoLast();
        return why;
    }

    private void undoLast() {
        Undo undo = staged.remove(staged.size() - 1);
        ProducerEntry before = undo.before();
        ProducerEntry next = undo.slot().entry;
        if (before != null && before.isInTransaction()) {
            if (next != null && !next.isInTransaction()) transactions.didNotEnd(before.transactionFirstOffset());
        } else if (next != null && next.isInTransaction()) {
            transactions.didNotBegin(next.transactionFirstOffset());
        }
        undo.slot().entry = before;
        if (before == null) slots.remove(undo.producerId());
        count();
    }

    /** Whether something waits for {@link #commit} or {@link #rollBack}. */
    public boolean hasStaged() {
        return !staged.isEmpty();
    }

    /** Commits the staged batches, once they are in the log. */
    public void commit() {
        staged.clear();
        if (slots.size() > producersMax) forgetOldest();
        count();
    }

    /** Evicts the least recently used producers, except those that the log must remember. */
    private void forgetOldest() {
        Iterator<Slot> oldestFirst = slots.values().iterator();
        while (slots.size() > producersMax && oldestFirst.hasNext()) {
            ProducerEntry entry = oldestFirst.next().entry;
            if (entry == null || entry.mayBeForgotten()) oldestFirst.remove();
        }
    }

    /** After a failed write, undoes the staged batches at or after {@code logEndOffset} and commits the others. */
    public void rollBack(long logEndOffset) {
        while (!staged.isEmpty() && staged.get(staged.size() - 1).baseOffset() >= logEndOffset) undoLast();
        commit();
    }

    /** Applies a batch from the log without validation; it was validated when it was written. */
    public void replay(ByteBuffer batch, int at, long nowMillis) {
        stageJudged(batch, at, nowMillis);
        commit();
    }

    /** Stages, without validation, a marker or a batch that another leader has validated. */
    public void stageJudged(ByteBuffer batch, int at, long nowMillis) {
        long producerId = RecordBatch.producerId(batch, at);
        if (producerId < 0) return;
        short epoch = RecordBatch.producerEpoch(batch, at);
        Slot slot = slots.get(producerId);
        ProducerEntry before = slot == null ? null : slot.entry;
        if (MarkerBatch.is(batch, at)) {
            newestMarker = RecordBatch.baseOffset(batch, at);
            int number = MarkerBatch.number(batch, at);
            stage(slot, ProducerEntry.ended(before, producerId, epoch, number, nowMillis), newestMarker);
        } else if (RecordBatch.baseSequence(batch, at) >= 0) {
            BatchMark mark = mark(batch, at);
            boolean transactional = RecordBatch.isTransactional(batch, at);
            stage(
                    slot,
                    ProducerEntry.after(before, producerId, epoch, mark, transactional, nowMillis),
                    mark.baseOffset());
        }
    }

    /**
     * Decides whether to write the marker. A duplicate, or one for a transaction that is not open here, yields {@code
     * Repeated} with a last offset at or after the original marker.
     */
    public ProducerVerdict judge(TransactionMarker marker) {
        ProducerVerdict verdict = ProducerRules.judge(find(marker.producerId()), marker);
        return verdict != null ? verdict : new Repeated(Repeated.UNKNOWN_OFFSET, newestMarker, -1);
    }

    /** Builds the marker batch for the producer's current transaction, without offset and leader epoch. */
    public ByteBuffer marker(TransactionMarker marker, long nowMillis) {
        ProducerEntry known = find(marker.producerId());
        long firstOffset = known == null ? MarkerBatch.NONE : known.transactionFirstOffset();
        return MarkerBatch.create(
                marker.producerId(),
                marker.epoch(),
                marker.transaction(),
                marker.commits(),
                nowMillis,
                firstOffset,
                transactions.openFrom(firstOffset, MarkerBatch.NONE));
    }

    /** The producer's state, including staged batches; null if it is unknown. */
    public @Nullable ProducerEntry find(long producerId) {
        Slot slot = slots.get(producerId);
        return slot == null ? null : slot.entry;
    }

    /**
     * The offset below which every transaction has ended with a replicated marker.
     *
     * @param highWatermark must not decrease, unless the log is truncated
     */
    public long lastStableOffset(long highWatermark) {
        return transactions.lastStableOffset(highWatermark);
    }

    /**
     * Adjusts the table to a truncation at {@code logEndOffset}. Returns false if some producer's earlier state is only
     * in the log; the table must then be loaded and replayed again.
     */
    public boolean cutTo(long logEndOffset) {
        rollBack(logEndOffset);
        // The state before a marker can only be rebuilt from the log.
        if (newestMarker >= logEndOffset) return false;
        transactions.cutTo(logEndOffset);
        for (Slot slot : slots.values()) {
            slot.entry = slot.entry == null ? null : slot.entry.cutTo(logEndOffset);
            if (slot.entry == null) return false;
        }
        return true;
    }

    /**
     * Removes the producers that have been idle for {@code expirationMillis} and have no open transaction. Returns
     * their number. They expire sooner while the node has no memory for more.
     */
    public int expire(long nowMillis, long expirationMillis) {
        order.expire(nowMillis, RETRIES_END_MILLIS);
        int before = slots.size();
        boolean isFull = before > PRODUCERS_EXPECTED && memory.roomBytes() < PRODUCER_BYTES;
        long idleMillis = isFull ? Math.min(expirationMillis, RETRIES_END_MILLIS) : expirationMillis;
        slots.values().removeIf(slot -> isIdle(slot, nowMillis, idleMillis));
        count();
        return before - slots.size();
    }

    /** Replaces the table's contents with the snapshot. */
    public void load(ProducerSnapshot snapshot) {
        staged.clear();
        slots.clear();
        transactions.clear();
        newestMarker = snapshot.newestMarker();
        for (ProducerEntry entry : snapshot.entries()) {
            newSlot(entry.producerId()).entry = entry;
            if (entry.isInTransaction()) transactions.began(entry.transactionFirstOffset());
        }
        snapshot.ended().forEach(transactions::hasEnded);
        commit();
    }

    /** A copy of the whole state. */
    public ProducerSnapshot snapshot() {
        return new ProducerSnapshot(entries(), transactions.ended(), newestMarker);
    }

    /** A copy of all entries, the most recently used last. */
    public List<ProducerEntry> entries() {
        return slots.values().stream()
                .map(slot -> slot.entry)
                .filter(Objects::nonNull)
                .toList();
    }
}
