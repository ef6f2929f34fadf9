package akkord.actors.simulation;

import akkord.persistence.log.compaction.CompactionState;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.LogReader.EpochEnd;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A replica's log with one record in each batch: what is in the page cache, and what the disk would show after the
 * power failed. A cut, too, is lost with the power unless something was flushed after it; to empty the log is not.
 */
final class SimulatedLog {

    /**
     * One record.
     *
     * @param value unlike that of any other write
     * @param chain stands for it and all before it
     * @param removed by compaction; the entry stands for the gap
     */
    record Entry(long offset, int epoch, long value, ByteBuffer batch, long chain, boolean removed) {

        Entry with(ByteBuffer rewritten) {
            return new Entry(offset, epoch, value, rewritten, chain, false);
        }

        Entry asRemoved() {
            return new Entry(offset, epoch, value, batch, chain, true);
        }

        /** A producer that has begun anew sends a value with another sequence: nobody can know it again then. */
        boolean isSameWrite(Entry other) {
            return value == other.value
                    && RecordBatch.producerEpoch(batch, 0) == RecordBatch.producerEpoch(other.batch, 0);
        }
    }

    /** What a test may break of what the log knows about its producers. */
    enum Fault {
        NONE,
        PRODUCERS_KEPT_WHEN_THE_LOG_IS_CUT,
        PRODUCERS_NOT_READ_AGAIN_AFTER_A_DEEP_CUT,
        PRODUCERS_FORGOTTEN_BY_A_NEW_LEADER,
        PRODUCERS_FORGOTTEN_AT_A_RESTART,
        LAST_STABLE_OFFSET_ONE_TOO_FAR,
        MARKERS_ABOVE_THE_HIGH_WATERMARK_COUNTED,
        ABORTED_TRANSACTIONS_LOST_WHEN_THE_LOG_IS_CUT,
        OPEN_TRANSACTIONS_FORGOTTEN_AT_A_RESTART;

        /** Whether only transactions suffer from it. */
        boolean isOfTransactions() {
            return ordinal() >= LAST_STABLE_OFFSET_ONE_TOO_FAR.ordinal();
        }
    }

    private final Fault fault;
    private ProducerTable producers = new ProducerTable(1_000);
    private int judgedInEpoch;
    private List<Entry> entries = new ArrayList<>();
    /** By their markers. */
    private final List<AbortedTransaction> aborted = new ArrayList<>();

    /** Offsets of records that are not what was written. */
    private final NavigableSet<Long> rotten = new TreeSet<>();

    private List<Entry> onDisk = List.of();
    private long start;
    private long startOnDisk;
    private long flushedOffset;
    private CompactionState compaction = CompactionState.NONE;
    private int passes;

    /** What a test has compared with the truth already; falls back when the log is cut. */
    long comparedOffset;

    SimulatedLog(Fault fault) {
        this.fault = fault;
    }

    long start() {
        return start;
    }

    long end() {
        return start + entries.size();
    }

    int lastEpoch() {
        return entries.isEmpty() ? -1 : entries.get(entries.size() - 1).epoch();
    }

    long flushedOffset() {
        return flushedOffset;
    }

    ProducerTable producers() {
        return producers;
    }

    CompactionState compaction() {
        return compaction;
    }

    /** Replaces the first entries. A pass forces the whole log to the disk. */
    void compacted(List<Entry> first, CompactionState after) {
        for (int i = 0; i < first.size(); i++) entries.set(i, first.get(i));
        compaction = after;
        aborted.clear();
        entries.forEach(this::index);
        passes++;
        beginFlush().run();
    }

    Entry at(long offset) {
        return entries.get((int) (offset - start));
    }

    /** One of its records is not what was written any more. */
    void rot(World world) {
        if (!entries.isEmpty()) rotten.add(start + world.between(0, entries.size() - 1));
    }

    boolean hasRot() {
        return !rotten.isEmpty();
    }

    long firstRot() {
        return rotten.first();
    }

    /** Up to where all is what was written, from {@code offset} on, but not beyond {@code below}. */
    long wholeFrom(long offset, long below) {
        Long first = rotten.ceiling(offset);
        return first == null ? below : Math.min(first, below);
    }

    boolean holds(long offset, long chain) {
        return offset >= start && offset < end() && at(offset).chain() == chain && !rotten.contains(offset);
    }

    long chainBefore(long offset) {
        return offset <= start ? -1 : at(offset - 1).chain();
    }

    List<Entry> read(long from, long below) {
        return from >= below ? List.of() : List.copyOf(entries.subList((int) (from - start), (int) (below - start)));
    }

    /** It gets its place, and is about to be judged. */
    void prepare(ByteBuffer batch, int epoch) {
        RecordBatch.setBaseOffset(batch, 0, end());
        RecordBatch.setPartitionLeaderEpoch(batch, 0, epoch);
        if (fault == Fault.PRODUCERS_FORGOTTEN_BY_A_NEW_LEADER && judgedInEpoch != epoch)
            producers = new ProducerTable(1_000);
        judgedInEpoch = epoch;
    }

    /** Whether what the same producer sent right before {@code batch}, in the same epoch, is here. */
    boolean hasTheOneBefore(ByteBuffer batch) {
        return entries.stream()
                .filter(entry -> !entry.removed())
                .map(Entry::batch)
                .anyMatch(other -> RecordBatch.producerId(other, 0) == RecordBatch.producerId(batch, 0)
                        && RecordBatch.producerEpoch(other, 0) == RecordBatch.producerEpoch(batch, 0)
                        && RecordBatch.baseSequence(other, 0) == RecordBatch.baseSequence(batch, 0) - 1);
    }

    /** A leader's own, judged before. */
    Entry append(ByteBuffer batch, int epoch, long value) {
        long before = entries.isEmpty() ? -1 : entries.get(entries.size() - 1).chain();
        Entry entry = new Entry(end(), epoch, value, batch, chain(before, epoch, value), false);
        add(entry);
        producers.commit();
        return entry;
    }

    /** A follower's, as they come. */
    void replicate(List<Entry> fetched, long nowMillis) {
        for (Entry entry : fetched) {
            if (entry.offset() != end())
                throw new Violation("offset " + entry.offset() + " would be written at the end " + end());
            add(entry);
            if (entry.removed()) continue;
            producers.stageJudged(entry.batch(), 0, nowMillis);
            producers.commit();
        }
    }

    private void add(Entry entry) {
        entries.add(entry);
        index(entry);
    }

    /** As the real log does, by what stands in the marker. */
    private void index(Entry entry) {
        ByteBuffer batch = entry.batch();
        if (entry.removed() || !MarkerBatch.is(batch, 0) || MarkerBatch.commits(batch, 0)) return;
        long first = MarkerBatch.firstOffset(batch, 0);
        if (first != MarkerBatch.NONE)
            aborted.add(new AbortedTransaction(RecordBatch.producerId(batch, 0), first, entry.offset()));
    }

    List<AbortedTransaction> abortedTransactions(long from, long below) {
        return aborted.stream()
                .filter(each -> each.lastOffset() >= from && each.firstOffset() < below)
                .toList();
    }

    long lastStableOffset(long highWatermark) {
        long stable =
                switch (fault) {
                    case LAST_STABLE_OFFSET_ONE_TOO_FAR ->
                        Math.min(highWatermark, producers.lastStableOffset(highWatermark) + 1);
                    case MARKERS_ABOVE_THE_HIGH_WATERMARK_COUNTED ->
                        Math.min(highWatermark, producers.lastStableOffset(end()));
                    default -> producers.lastStableOffset(highWatermark);
                };
        return Math.max(start, stable);
    }

    private static long chain(long before, int epoch, long value) {
        return (before * 31 + epoch) * 1_000_003 + value;
    }

    void truncateTo(long offset) {
        if (offset >= end()) return;
        ProducerTable known = producers;
        cut(new ArrayList<>(entries.subList(0, (int) Math.max(0, offset - start))), start);
        // as the real log does it: read again only where too little is known
        boolean isEnough = fault == Fault.PRODUCERS_KEPT_WHEN_THE_LOG_IS_CUT || known.cutTo(end());
        if (isEnough || fault == Fault.PRODUCERS_NOT_READ_AGAIN_AFTER_A_DEEP_CUT) producers = known;
    }

    void restartAt(long offset) {
        cut(new ArrayList<>(), offset);
        onDisk = List.of();
        startOnDisk = offset;
        flushedOffset = offset;
    }

    void advanceStart(long offset) {
        if (offset <= start) return;
        rotten.headSet(offset).clear();
        entries = new ArrayList<>(entries.subList((int) Math.min(offset - start, entries.size()), entries.size()));
        start = offset;
    }

    private void cut(List<Entry> kept, long newStart) {
        entries = kept;
        start = newStart;
        rotten.tailSet(end()).clear();
        rotten.headSet(start).clear();
        flushedOffset = Math.min(flushedOffset, end());
        comparedOffset = Math.min(comparedOffset, end());
        compaction = compaction.truncatedTo(end());
        recoverProducers();
        aborted.clear();
        if (fault != Fault.ABORTED_TRANSACTIONS_LOST_WHEN_THE_LOG_IS_CUT) entries.forEach(this::index);
    }

    private void recoverProducers() {
        producers = new ProducerTable(1_000);
        for (Entry entry : entries) if (!entry.removed()) producers.replay(entry.batch(), 0, 0);
    }

    private void forgetOpenTransactions() {
        ProducerSnapshot known = producers.snapshot();
        producers.load(new ProducerSnapshot(
                known.entries().stream()
                        .filter(entry -> !entry.isInTransaction())
                        .toList(),
                known.ended(),
                known.newestMarker()));
    }

    /** Everything that is there now will be on the disk when this is run; the offset it says is up to the caller. */
    Runnable beginFlush() {
        List<Entry> snapshot = List.copyOf(entries);
        long snapshotStart = start;
        int passesBefore = passes;
        return () -> {
            if (passes != passesBefore) return;
            onDisk = snapshot;
            startOnDisk = snapshotStart;
            flushedOffset = Math.max(flushedOffset, commonWithDisk());
        };
    }

    private long commonWithDisk() {
        long offset = Math.min(end(), startOnDisk + onDisk.size());
        while (offset > Math.max(start, startOnDisk)
                && at(offset - 1).chain()
                        != onDisk.get((int) (offset - 1 - startOnDisk)).chain()) offset--;
        return offset;
    }

    /** The power fails: the disk shows what was flushed last, or that and some of what was written since. */
    void losePower(World world) {
        long common = commonWithDisk();
        if (world.chance(0.5) || common < start) {
            cut(new ArrayList<>(onDisk), Math.max(startOnDisk, 0));
        } else {
            truncateTo(common + world.between(0, (int) Math.max(0, end() - common)));
        }
        afterCrash();
    }

    /** The files have lost some of what was never flushed. */
    void loseTail(World world) {
        long kept = Math.max(start, flushedOffset);
        truncateTo(kept + world.between(0, (int) Math.max(0, end() - kept)));
    }

    /** Only the process ends: the page cache is the operating system's. */
    void afterCrash() {
        flushedOffset = Math.min(end(), Math.max(start, commonWithDisk()));
        comparedOffset = Math.min(comparedOffset, start);
        if (fault == Fault.PRODUCERS_FORGOTTEN_AT_A_RESTART) producers = new ProducerTable(1_000);
        else recoverProducers();
        if (fault == Fault.OPEN_TRANSACTIONS_FORGOTTEN_AT_A_RESTART) forgetOpenTransactions();
    }

    /** As the log answers it: of the largest epoch up to {@code epoch}. */
    EpochEnd endOffsetForEpoch(int epoch) {
        for (int i = entries.size() - 1; i >= 0; i--)
            if (entries.get(i).epoch() <= epoch)
                return new EpochEnd(entries.get(i).epoch(), entries.get(i).offset() + 1);
        return EpochEnd.UNKNOWN;
    }
}
