package akkord.persistence.log;

import akkord.persistence.log.checkpoint.CleanPoint;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.compaction.Cleanable;
import akkord.persistence.log.compaction.CompactionState;
import akkord.persistence.log.compaction.KeyOffsets;
import akkord.persistence.log.compaction.Producers;
import akkord.persistence.log.compaction.SegmentGroups;
import akkord.persistence.log.compaction.Survivors;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AbortedBatches;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.OffsetOutOfRangeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one log: a thread in the background reads and writes, one at a time for each log, and the log's owner only puts each
 * finished segment in the place of its predecessors. Segments are replaced from the oldest on, each for good before the next,
 * so that no deletion is forgotten before what it has deleted.
 */
public final class LogCompaction {

    /** Runs a step where everything runs that changes the log. */
    public interface Owner {

        /** Returns when it was run. @throws IOException it has failed, or the log is not open any more */
        <T> T inTurn(Step<T> step) throws IOException;

        /** How far all replicas have compacted. The default suits a log that is never replicated. */
        default CompactionProgress allReplicas() {
            return new CompactionProgress(Long.MAX_VALUE, 0);
        }
    }

    @FunctionalInterface
    public interface Step<T> {

        /** @param lastStableOffset below it every transaction has ended for good */
        T run(long lastStableOffset) throws IOException;
    }

    private final PartitionLog log;
    private final LogEnvironment environment;
    private final Path folder;
    private final String noteName;

    /** Null until it has been read from the {@link CleanPoint}. Changed under the log's lock. */
    private volatile @Nullable CompactionState compacted;

    // guarded by the log

    /** How often the log was cut: what was read before may not be in it any more. */
    private int cuts;

    private @Nullable SegmentReplacement undeleted;

    LogCompaction(PartitionLog log, LogEnvironment environment, String noteName) {
        this.log = log;
        this.environment = environment;
        this.folder = log.folder();
        this.noteName = noteName;
    }

    public TopicPartition partition() {
        return log.partition();
    }

    /** Nothing of it is compacted any more. */
    public boolean isClosed() {
        return log.isClosed();
    }

    /** What could be compacted now. Any thread. */
    public Cleanable look(long lastStableOffset) throws IOException {
        return look(log.state(), lastStableOffset);
    }

    private Cleanable look(LogState state, long limit) throws IOException {
        long noted = compacted().dirtyFrom();
        long from = Math.max(state.logStartOffset(), noted > state.logEndOffset() ? 0 : noted);
        return Cleanable.of(ClosedSegment.upTo(state, state.logEndOffset()), from, limit, nowMillis(), settings());
    }

    private CompactionState compacted() throws IOException {
        CompactionState known = compacted;
        if (known != null) return known;
        synchronized (log) {
            if (compacted == null) compacted = load();
            return compacted;
        }
    }

    /** A clean point beyond the log's end belongs to records that are lost. */
    private CompactionState load() throws IOException {
        CompactionState stored = CleanPoint.read(folder);
        if (stored.cleanBelow() <= log.logEndOffset()) return stored;
        CleanPoint.write(folder, CompactionState.NONE);
        return CompactionState.NONE;
    }

    /** What this replica reports to the others; nothing before the first {@link #look}. Reads no file. Any thread. */
    public CompactionProgress progress() {
        CompactionState known = compacted;
        return known == null ? CompactionProgress.NONE : known.progress(log.logStartOffset(), nowMillis());
    }

    /**
     * Whether {@link #run} has work: the log is dirty enough, another replica waits for it, or expired tombstones can be removed
     * now. Any thread.
     *
     * @param all the progress of all replicas
     */
    public boolean isDue(Cleanable cleanable, long lastStableOffset, CompactionProgress all) throws IOException {
        return pass(cleanable, all) != null || mustRoll(lastStableOffset, all);
    }

    /** The range of the pass that is due; null if none is. */
    private @Nullable Cleanable pass(Cleanable cleanable, CompactionProgress all) throws IOException {
        if (!log.settings().cleanupPolicy().compacts()) return null;
        if (cleanable.isDue(settings())) return cleanable;
        long below = compacted().forcedPassBelow(cleanable.from(), cleanable.below(), all, nowMillis());
        return below < 0 ? null : cleanable.upTo(below);
    }

    /** Replicas roll at different offsets, so the records that another replica waits for may be in the active segment. */
    private boolean mustRoll(long lastStableOffset, CompactionProgress all) {
        LogState state = log.state();
        long activeFrom = Math.max(state.active().baseOffset(), state.logStartOffset());
        return activeFrom < all.wantedBelow() && all.wantedBelow() <= lastStableOffset;
    }

    private boolean rollIfWanted(long lastStableOffset, CompactionProgress all) throws IOException {
        synchronized (log) {
            log.usable();
            if (!mustRoll(lastStableOffset, all)) return false;
            log.roll();
            return true;
        }
    }

    private TopicSettings.Compaction settings() {
        return log.settings().compaction();
    }

    private long nowMillis() {
        return environment.clock().millis();
    }

    /** @param limit segments that end above it are not checkpointed yet, and must not be replaced */
    private record Start(
            LogState state, long lastStableOffset, long limit, Producers producers, CompactionProgress all, int cuts) {}

    /**
     * One pass; null if there was nothing to do, or the log was cut meanwhile. Not for two threads at once.
     *
     * @throws akkord.protocol.partition.DamagedLogException this log cannot be compacted
     */
    public @Nullable CompactionResult run(Owner owner, CompactionBudget budget) throws IOException {
        deleteFormer();
        if (mustRoll(log.logEndOffset(), owner.allReplicas()))
            owner.inTurn(stable -> rollIfWanted(stable, owner.allReplicas()));
        log.checkpoint();
        RecoveryPoint point;
        int cutsBefore;
        synchronized (log) {
            point = environment.recoveryPoints().of(noteName);
            cutsBefore = cuts;
        }
        // a recovery point must not name a segment that is gone: the file's is this one or, unless the log is cut, a
        // later one
        environment.recoveryPoints().write();
        if (point == null) return null;
        long limit = point.segmentBase();
        Start start = owner.inTurn(stable -> start(stable, limit, owner.allReplicas()));
        if (start.cuts() != cutsBefore) return null;
        Cleanable cleanable = pass(look(start.state(), Math.min(start.lastStableOffset(), limit)), start.all());
        if (cleanable == null) return null;
        try {
            return compact(start, cleanable, owner, budget);
        } catch (NoSuchFileException | OffsetOutOfRangeException gone) {
            // retention was there first
            if (wasCutSince(start) || log.logStartOffset() > start.state().logStartOffset()) return null;
            throw gone;
        } catch (IOException failed) {
            // what was read is another by now, or less: that is no damage
            if (wasCutSince(start)) return null;
            throw failed;
        }
    }

    private boolean wasCutSince(Start start) {
        synchronized (log) {
            return cuts != start.cuts();
        }
    }

    /** Later starts read the producers from there on or from here: what they would need of older segments may go. */
    private Start start(long lastStableOffset, long limit, CompactionProgress all) throws IOException {
        synchronized (log) {
            log.usable();
            log.snapshotProducers(Math.min(lastStableOffset, limit));
            return new Start(
                    log.state(),
                    lastStableOffset,
                    limit,
                    new Producers(log.producers().entries()),
                    all,
                    cuts);
        }
    }

    private @Nullable CompactionResult compact(Start start, Cleanable cleanable, Owner owner, CompactionBudget budget)
            throws IOException {
        long from = cleanable.from();
        KeyOffsets keys = new KeyOffsets(
                budget.keyBytesMax(), budget.keyLoad(), from, cleanable.below() - from, new SplittableRandom());
        RecordSieve sieve = new RecordSieve(budget.decompressedBytesMax());
        List<ClosedSegment> segments = ClosedSegment.upTo(start.state(), start.limit()).stream()
                .filter(one -> one.baseOffset() < cleanable.below())
                .toList();
        long mappedBelow = map(segments, cleanable, keys, sieve, budget);
        List<ClosedSegment> concerned =
                segments.stream().filter(one -> one.baseOffset() < mappedBelow).toList();
        Survivors survivors = new Survivors(
                keys,
                mappedBelow,
                start.producers(),
                sieve,
                nowMillis(),
                settings().deleteRetentionMillis(),
                start.all().compactedBelow());
        long before = 0;
        long after = 0;
        for (List<ClosedSegment> group :
                SegmentGroups.of(concerned, log.settings().segmentBytes(), spanMillisMax())) {
            long bytes = group.stream().mapToLong(ClosedSegment::bytes).sum();
            before += bytes;
            survivors.intoOneSegment(bytes);
            SegmentReplacement replacement =
                    rewritten(group, start.cuts(), budget).write(survivors, log.reader());
            if (replacement != null && !replace(replacement, start.cuts(), owner)) return null;
            after += replacement == null ? bytes : replacement.fresh().size();
        }
        return noteClean(survivors.state(), start.cuts()) ? new CompactionResult(mappedBelow, before, after) : null;
    }

    /** Where segments also go by age they hold no more time than they do when they are written. */
    private long spanMillisMax() {
        TopicSettings now = log.settings();
        return now.cleanupPolicy().deletes() && now.retentionMillis() >= 0 ? now.segmentMillis() : Long.MAX_VALUE;
    }

    private RewrittenSegment rewritten(List<ClosedSegment> group, int cutsBefore, CompactionBudget budget) {
        return new RewrittenSegment(former -> begin(former, cutsBefore), environment.force(), group, budget);
    }

    /**
     * Not in a log that was closed or cut meanwhile: who opens or empties a log removes such notes, and without one the next
     * start would take half a segment for a finished one.
     */
    private SegmentReplacement begin(List<Segment> former, int cutsBefore) throws IOException {
        Path fresh = SegmentReplacement.note(environment.force(), folder, former.get(0));
        SegmentReplacement begun = null;
        try {
            synchronized (log) {
                if (log.isClosed() || cuts != cutsBefore)
                    throw new IOException(folder + " was closed or cut while it was compacted");
                begun = SegmentReplacement.begin(
                        environment.files(),
                        environment.force(),
                        fresh,
                        former,
                        log.settings().indexIntervalBytes());
                return begun;
            }
        } finally {
            if (begun == null) SegmentReplacement.forget(fresh);
        }
    }

    /** Learns the latest offset of each key. Returns up to where: there may have been no room for more keys. */
    private long map(
            List<ClosedSegment> segments,
            Cleanable cleanable,
            KeyOffsets keys,
            RecordSieve sieve,
            CompactionBudget budget)
            throws IOException {
        Mapping mapping = new Mapping(keys, cleanable.from(), cleanable.below());
        for (ClosedSegment one : segments) {
            if (one.endOffset() <= cleanable.from() || mapping.isFull()) continue;
            AbortedBatches aborted = new AbortedBatches(log.reader(), one.endOffset());
            try (SegmentScan scan = new SegmentScan(one.segment(), one.bytes(), budget.halfBuffer(), budget.rate())) {
                while (scan.next() && !mapping.isFull()) {
                    ByteBuffer batches = scan.batches();
                    boolean isAborted = aborted.has(batches, scan.at());
                    if (!isAborted && !RecordBatch.isControl(batches, scan.at()) && batches.hasArray())
                        show(batches, scan.at(), sieve, mapping);
                }
            }
        }
        return mapping.below;
    }

    private static void show(ByteBuffer batches, int at, RecordSieve sieve, Mapping mapping) throws IOException {
        try {
            sieve.show(batches, at, mapping);
        } catch (BatchTooLargeException | DamagedBatchException unreadable) {
            // none of its records goes, and none goes for it
        }
    }

    private static final class Mapping implements RecordSieve.Rule {

        private final KeyOffsets keys;
        private final long from;
        private final long all;
        private long below;

        Mapping(KeyOffsets keys, long from, long below) {
            this.keys = keys;
            this.from = from;
            this.all = below;
            this.below = below;
        }

        boolean isFull() {
            return below < all;
        }

        @Override
        public boolean keeps(byte[] bytes, int keyAt, int keyBytes, long offset, boolean hasValue) {
            boolean isNew = offset >= from && offset < all && keyBytes >= 0 && !isFull();
            if (isNew && !keys.put(bytes, keyAt, keyBytes, offset)) below = offset;
            return true;
        }
    }

    /** False if the log is not the one any more that was read. */
    private boolean replace(SegmentReplacement replacement, int cutsBefore, Owner owner) throws IOException {
        boolean replaced = false;
        try {
            replaced = owner.inTurn(any -> decide(replacement, cutsBefore));
        } finally {
            if (!replaced) replacement.giveUp();
        }
        if (replaced) deleteFormer();
        return replaced;
    }

    private boolean decide(SegmentReplacement replacement, int cutsBefore) throws IOException {
        synchronized (log) {
            log.usable();
            if (cuts != cutsBefore || !replacement.fits(log.state())) return false;
            log.put(replacement.decide(log.state()));
            undeleted = replacement;
            return true;
        }
    }

    /** In the background; whoever waits for the log waits for one file at most. */
    private void deleteFormer() throws IOException {
        SegmentReplacement due;
        synchronized (log) {
            due = undeleted;
        }
        if (due != null && due.deleteFormer(former -> mayDelete(due, former))) deleted(due);
    }

    /** Not of a log that was closed or cut meanwhile: what has these names by now may be another's, or new. */
    private boolean mayDelete(SegmentReplacement due, Segment former) throws IOException {
        synchronized (log) {
            if (undeleted != due || log.isClosed()) return false;
            former.delete();
            return true;
        }
    }

    private void deleted(SegmentReplacement due) {
        synchronized (log) {
            if (undeleted == due) undeleted = null;
        }
    }

    /** False if the log was closed or truncated during the pass. */
    private boolean noteClean(CompactionState after, int cutsBefore) throws IOException {
        synchronized (log) {
            if (log.isClosed() || cuts != cutsBefore) return false;
            CleanPoint.write(folder, after);
            compacted = after;
            return true;
        }
    }

    /** The log is about to be cut at {@code offset}; to be told by its owner. Nothing of what was replaced may come back behind that. */
    void cutting(long offset) throws IOException {
        cuts++;
        if (undeleted != null)
            undeleted.deleteFormer(former -> {
                former.delete();
                return true;
            });
        undeleted = null;
        CompactionState before = compacted();
        if (before.dirtyFrom() <= offset && !CleanPoint.isAbove(folder, offset)) return;
        CompactionState after = before.truncatedTo(offset);
        CleanPoint.write(folder, after);
        environment.force().folder(folder);
        compacted = after;
    }
}
