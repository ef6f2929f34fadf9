package akkord.persistence.log;

import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.compaction.BatchRule;
import akkord.persistence.log.compaction.Cleanable;
import akkord.persistence.log.compaction.CompactionState;
import akkord.persistence.log.compaction.Producers;
import akkord.persistence.log.compaction.SegmentGroups;
import akkord.persistence.log.compaction.Survivors;
import akkord.persistence.log.compaction.UnsettledRecords;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.OffsetOutOfRangeException;
import akkord.protocol.queue.keeper.UnsettledOffsets;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when one log is compacted, and runs the pass. A background thread reads and writes; the log's owner only swaps in each
 * finished segment. Segments are replaced from the oldest on, each durably before the next, so that a tombstone never disappears
 * before the record that it deletes.
 */
public final class LogCompaction {

    private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

    /** The owner of the log, as the compacting thread sees it. */
    public interface Owner {

        /**
         * Runs the step between the owner's other changes of the log, and waits for it.
         *
         * @throws IOException if the step has failed, or the log is no longer open
         */
        <T> T inTurn(Step<T> step) throws IOException;

        /** How far all replicas have compacted. The default suits a log that is never replicated. */
        default CompactionProgress allReplicas() {
            return new CompactionProgress(Long.MAX_VALUE, 0);
        }
    }

    @FunctionalInterface
    public interface Step<T> {

        /** @param lastStableOffset all transactions below it have ended, with committed markers */
        T run(long lastStableOffset) throws IOException;
    }

    /**
     * The log when a pass begins.
     *
     * @param limit segments that end above it are not checkpointed yet, and must not be replaced
     */
    private record Start(
            LogState state,
            long lastStableOffset,
            long limit,
            Producers producers,
            CompactionProgress all,
            int truncations) {}

    private final OpenLog log;
    private final LogAppender appender;
    private final CompactedSegments compacted;
    private final SparseSegments sparse;

    LogCompaction(OpenLog log, LogAppender appender, CompactedSegments compacted) {
        this.log = log;
        this.appender = appender;
        this.compacted = compacted;
        this.sparse = new SparseSegments(log);
    }

    public TopicPartition partition() {
        return log.partition;
    }

    public boolean isClosed() {
        return log.isClosed();
    }

    // When a pass is due. Any thread.

    /** The part of the log that can be compacted now. */
    public Cleanable look(long lastStableOffset) throws IOException {
        return look(log.state(), lastStableOffset);
    }

    private Cleanable look(LogState state, long limit) throws IOException {
        long dirtyFrom = compacted.state().dirtyFrom();
        long from = Math.max(state.logStartOffset(), dirtyFrom > state.logEndOffset() ? 0 : dirtyFrom);
        return Cleanable.of(ClosedSegment.upTo(state, state.logEndOffset()), from, limit, log.nowMillis(), settings());
    }

    /** The progress that this replica reports to the others; none before the first {@link #look}. Reads no file. */
    public CompactionProgress progress() {
        CompactionState known = compacted.stateIfLoaded();
        return known == null
                ? CompactionProgress.NONE
                : known.progress(log.state().logStartOffset(), log.nowMillis());
    }

    /**
     * Whether {@link #run} has work: the log is dirty enough, another replica waits for it, or expired tombstones can be removed
     * now.
     *
     * @param all the progress of all replicas
     */
    public boolean isDue(Cleanable cleanable, long lastStableOffset, CompactionProgress all) throws IOException {
        return dueRange(cleanable, all) != null || mustRoll(lastStableOffset, all);
    }

    /** Null if no pass is due. */
    private @Nullable Cleanable dueRange(Cleanable cleanable, CompactionProgress all) throws IOException {
        if (!log.settings().cleanupPolicy().compacts()) return null;
        if (cleanable.isDue(settings())) return cleanable;
        long below = compacted.state().forcedPassBelow(cleanable.from(), cleanable.below(), all, log.nowMillis());
        return below < 0 ? null : cleanable.upTo(below);
    }

    /** Replicas roll at different offsets, so the records that another replica waits for may be in the active segment. */
    private boolean mustRoll(long lastStableOffset, CompactionProgress all) {
        LogState state = log.state();
        long activeFrom = Math.max(state.active().baseOffset(), state.logStartOffset());
        return activeFrom < all.wantedBelow() && all.wantedBelow() <= lastStableOffset;
    }

    private TopicSettings.Compaction settings() {
        return log.settings().compaction();
    }

    // A pass. One thread at a time.

    /**
     * Runs one pass. Returns null if none was due, or if the log was truncated meanwhile.
     *
     * @throws akkord.protocol.partition.DamagedLogException if the log has a damaged batch
     */
    public @Nullable CompactionResult run(Owner owner, CompactionBudget budget) throws IOException {
        compacted.deleteReplaced();
        if (mustRoll(log.state().logEndOffset(), owner.allReplicas()))
            owner.inTurn(stable -> rollIfWanted(stable, owner.allReplicas()));
        Start start = begin(owner);
        if (start == null) return null;
        Cleanable range = dueRange(look(start.state(), Math.min(start.lastStableOffset(), start.limit())), start.all());
        if (range == null) return null;
        return unlessOutdated(start, () -> compact(start, range, owner, budget));
    }

    /** Whether the log belongs to a queue, and has enough segments for {@link #removeSettled}. */
    public boolean isLongQueue() {
        return log.settings().isQueue() && log.state().segments().length > 2;
    }

    /**
     * Runs one pass that removes a queue's settled messages (decision 54). Returns null if no segment is worth it. Segments up to the oldest
     * unsettled message are left out, because the leader deletes them whole.
     *
     * @param keeper asks the queue's keeper, and returns null if that has no answer for this replica
     */
    public @Nullable CompactionResult removeSettled(
            Owner owner, CompactionBudget budget, Supplier<@Nullable UnsettledOffsets> keeper) throws IOException {
        compacted.deleteReplaced();
        int truncations = compacted.truncations();
        UnsettledOffsets known = keeper.get();
        if (known == null || known.offsets().isEmpty()) return null;
        OffsetSet unsettled = known.offsets();
        if (unsettled.size() == known.below() - unsettled.first()) return null;
        Start start = begin(owner);
        if (start == null || start.truncations() != truncations) return null;
        long agreed = Math.min(
                known.below(), log.reader.endOffsetForEpoch(known.leaderEpoch()).endOffset());
        long below = Math.min(agreed, Math.min(start.lastStableOffset(), start.limit()));
        List<ClosedSegment> segments = ClosedSegment.upTo(start.state(), below).stream()
                .filter(one -> one.baseOffset() > unsettled.first())
                .toList();
        BatchRule rule =
                new UnsettledRecords(unsettled, start.producers(), new RecordSieve(budget.decompressedBytesMax()));
        return unlessOutdated(start, () -> {
            List<List<ClosedSegment>> groups = sparse.groups(segments, unsettled, rule, budget);
            return groups.isEmpty() ? null : rewrite(groups, rule, below, start, owner, budget);
        });
    }

    private interface Pass {
        @Nullable
        CompactionResult run() throws IOException;
    }

    /** Runs the pass, and returns null if it fails because the log was truncated or has deleted segments. */
    private @Nullable CompactionResult unlessOutdated(Start start, Pass pass) throws IOException {
        try {
            return pass.run();
        } catch (NoSuchFileException | OffsetOutOfRangeException gone) {
            boolean deletedByRetention =
                    log.state().logStartOffset() > start.state().logStartOffset();
            if (wasTruncatedSince(start) || deletedByRetention) return null;
            throw gone;
        } catch (IOException failed) {
            // Reading a segment while it is truncated looks like damage.
            if (wasTruncatedSince(start)) return null;
            throw failed;
        }
    }

    private boolean rollIfWanted(long lastStableOffset, CompactionProgress all) throws IOException {
        synchronized (log) {
            log.checkWritable();
            if (!mustRoll(lastStableOffset, all)) return false;
            appender.roll();
            return true;
        }
    }

    /** Writes a recovery point first, because the stored one must not name a segment that the pass replaces. */
    private @Nullable Start begin(Owner owner) throws IOException {
        log.checkpoint();
        RecoveryPoint point;
        int truncationsBefore;
        synchronized (log) {
            point = log.resources.recoveryPoints().of(log.noteName);
            truncationsBefore = compacted.truncations();
        }
        log.resources.recoveryPoints().write();
        if (point == null) return null;
        long limit = point.segmentBase();
        Start start = owner.inTurn(stable -> snapshot(stable, limit, owner.allReplicas()));
        return start.truncations() == truncationsBefore ? start : null;
    }

    /** Also snapshots the producers, so that recovery does not need the batches and markers that the pass removes. */
    private Start snapshot(long lastStableOffset, long limit, CompactionProgress all) throws IOException {
        synchronized (log) {
            log.checkWritable();
            log.producers.snapshotBefore(
                    Math.min(lastStableOffset, limit), log.state().logEndOffset());
            Producers producers = new Producers(log.producers.table().entries());
            return new Start(log.state(), lastStableOffset, limit, producers, all, compacted.truncations());
        }
    }

    private boolean wasTruncatedSince(Start start) {
        return compacted.truncations() != start.truncations();
    }

    private @Nullable CompactionResult compact(Start start, Cleanable range, Owner owner, CompactionBudget budget)
            throws IOException {
        RecordSieve sieve = new RecordSieve(budget.decompressedBytesMax());
        KeyMapping mapping = new KeyMapping(range, sieve, budget);
        long mappedBelow = mapping.map(segmentsBelow(start, range.below()), log.reader);
        Survivors survivors = new Survivors(
                mapping.keys(),
                mappedBelow,
                start.producers(),
                sieve,
                log.nowMillis(),
                settings().deleteRetentionMillis(),
                start.all().compactedBelow());
        List<List<ClosedSegment>> groups = SegmentGroups.of(
                segmentsBelow(start, mappedBelow), log.settings().segmentBytes(), spanMillisMax());
        CompactionResult result = rewrite(groups, survivors, mappedBelow, start, owner, budget);
        survivors
                .firstUnreadable()
                .ifPresent(offset -> LOG.warn(
                        "compaction of {} keeps the batch at offset {}, which is malformed or too large to read",
                        log.folder,
                        offset));
        return result != null && compacted.finishPass(survivors.state(), start.truncations()) ? result : null;
    }

    /** Replaces each group by one segment. Returns null if the log has changed meanwhile. */
    private @Nullable CompactionResult rewrite(
            List<List<ClosedSegment>> groups,
            BatchRule rule,
            long below,
            Start start,
            Owner owner,
            CompactionBudget budget)
            throws IOException {
        long before = 0;
        long after = 0;
        for (List<ClosedSegment> group : groups) {
            long bytes = group.stream().mapToLong(ClosedSegment::bytes).sum();
            before += bytes;
            rule.intoOneSegment(bytes);
            SegmentReplacement replacement = new RewrittenSegment(
                            former -> compacted.begin(former, start.truncations()),
                            log.resources.force(),
                            group,
                            budget)
                    .write(rule, log.reader);
            if (replacement != null && !replace(replacement, start, owner)) return null;
            after += replacement == null ? bytes : replacement.fresh().size();
        }
        return new CompactionResult(below, before, after);
    }

    /** The segments that have records below {@code offset}. */
    private static List<ClosedSegment> segmentsBelow(Start start, long offset) {
        return ClosedSegment.upTo(start.state(), start.limit()).stream()
                .filter(one -> one.baseOffset() < offset)
                .toList();
    }

    /** With retention by age, a merged segment spans no more time than a written one, or it would never be old enough. */
    private long spanMillisMax() {
        TopicSettings now = log.settings();
        return now.cleanupPolicy().deletes() && now.retentionMillis() >= 0 ? now.segmentMillis() : Long.MAX_VALUE;
    }

    /** False if the log has changed since the segments were read. */
    private boolean replace(SegmentReplacement replacement, Start start, Owner owner) throws IOException {
        boolean replaced = false;
        try {
            replaced = owner.inTurn(any -> compacted.swapIn(replacement, start.truncations()));
        } finally {
            if (!replaced) replacement.giveUp();
        }
        if (replaced) compacted.deleteReplaced();
        return replaced;
    }
}
