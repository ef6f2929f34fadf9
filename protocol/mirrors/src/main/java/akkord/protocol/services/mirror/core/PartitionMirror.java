package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Cause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the leader of one partition follows its source, in one leader epoch. It stores nothing: the log's end is the
 * position. Before it copies, and again after every error, it checks that the source still has the log's last batch. Two logs that have
 * the same batch at the same offset are the same up to there, whichever broker leads and whatever the epochs are.
 *
 * <pre>
 *   LOCATING --range--> COMPARING --same--> COPYING --error--> LOCATING
 *       |                   '--differs--> SEARCHING --first difference--> ENDED (stopped, or truncated)
 *       '--overtaken--> ENDED (stopped), or COPYING from the source's start
 *
 *   COPYING --gap in an open transaction--> SEEKING_TRANSACTIONS --found--> COPYING, or else ENDED (stopped)
 *   COPYING --at the end, with an audit--> AUDITING --> ENDED (stopped, or realigned), or COPYING
 * </pre>
 *
 * <p>A compacted source removes tombstones and markers after {@code delete.retention.ms}. Before the mirror copies across offsets that
 * may have had one, it has the controller record that the partition needs a {@link KeyAudit}. From then on it looks for its {@link
 * OpenTransactions} at the source before each gap.
 *
 * <p>The shell asks {@link #next} for the request to send, and gives its response to {@link #onRange}, {@link #onRead} or {@link
 * #onSourceError}; one request at a time. Not thread-safe.
 */
public final class PartitionMirror {

    /** From {@link #next}: send nothing now. */
    public static final long NOTHING = -1;

    /** From {@link #next}: ask for the source's first offset and high watermark. */
    public static final long RANGE = -2;

    /** The empty batches at the log's end that are passed over to find one with records. */
    private static final int EMPTY_BATCHES_MAX = 64;

    private static final int CORRUPT_ATTEMPTS_MAX = 3;

    /** How far a producer's clock may be ahead; the default of Kafka's {@code message.timestamp.after.max.ms}. */
    private static final long TIMESTAMP_AHEAD_MILLIS_MAX = 3_600_000;

    /**
     * @param deletes whether records can be deleted from the log's start
     * @param mayDiscard whether an operator has allowed, once, to discard records that differ or to skip those that are lost
     * @param mustMatch whether the log was not written by this mirror, so that it counts as the source's only if its last batch is found there
     * @param needsAudit whether the controller has recorded {@link MirrorEffect.RequireAudit}
     */
    public record Terms(
            boolean compacted,
            boolean deletes,
            boolean skipsLostRecords,
            boolean mayDiscard,
            boolean mustMatch,
            boolean needsAudit,
            long deleteRetentionMillis) {}

    /**
     * @param unacknowledgedBytesMax no fetch is sent while more waits for the followers
     * @param truncationGraceMillis how long a source may end below this log. Kafka 2.1 reports too low an end after an election
     */
    public record Limits(
            long unacknowledgedBytesMax,
            int unacknowledgedAppendsMax,
            long truncationGraceMillis,
            int decompressedBytesMax) {}

    private enum State {
        LOCATING,
        COMPARING,
        SEARCHING,
        COPYING,
        SEEKING_TRANSACTIONS,
        AUDITING,
        ENDED
    }

    private final MirroredLog log;
    private final Terms terms;
    private final Limits limits;
    private final MirrorRules rules;

    private State state = State.LOCATING;
    /** The log's end once all appends that were sent are written. */
    private long position;
    /** The offset to fetch from, unless the state is LOCATING. */
    private long fetchOffset;

    private long sourceStart;
    private long sourceEnd = -1;
    private long shorterSinceMillis = -1;

    /** While searching: the logs are the same below the first, and differ at the second at the latest. */
    private long sameBelow;

    private long differsAt;
    private boolean hasMatch;

    private int appends;
    private long appendedBytes;
    private boolean isDeleting;
    private boolean isTruncating;
    private int corruptAttempts;
    private long markerMissedAt = -1;
    private long completeMillis = -1;

    /** When the previous response arrived, which was before the pending request was sent. */
    private long respondedMillis = -1;
    /** The source has written all that follows {@link #position} after this time. */
    private long uncopiedSinceMillis = -1;
    /** All records of the log were at the source after this time; -1 unless the log was empty in this leader epoch. */
    private long emptyMillis = -1;

    private @Nullable OpenTransactions sought;
    /** The gaps after {@link #position} that are known to hide no marker of an open transaction. */
    private Set<OpenTransactions.Gap> harmlessGaps = Set.of();

    private @Nullable KeyAudit audit;

    public PartitionMirror(MirroredLog log, Terms terms, Limits limits) {
        this(log, terms, limits, MirrorRules.REAL);
    }

    PartitionMirror(MirroredLog log, Terms terms, Limits limits, MirrorRules rules) {
        this.log = log;
        this.terms = terms;
        this.limits = limits;
        this.rules = rules;
    }

    /** Whether the log is known to be the beginning of the source's. */
    public boolean isCopying() {
        return state == State.COPYING;
    }

    /** The source's high watermark when it was last seen; -1 if it never was. */
    public long sourceEndOffset() {
        return sourceEnd;
    }

    /** The latest time up to which the log is known to have all records, by observation or by their timestamps; -1 if none is. */
    public long completeMillis() {
        return completeMillis;
    }

    /** Whether the log has all that was sent to it, and is known to be the source's. */
    public boolean isWritten() {
        return state == State.COPYING && log.endOffset() >= position;
    }

    /** Whether the partition has caught up and waits for {@link #beginAudit}. An audit takes memory, so the shell limits their number. */
    public boolean awaitsAudit() {
        return terms.needsAudit() && audit == null && state == State.COPYING && position >= sourceEnd;
    }

    /** @param suspectsMax the most keys that the audit keeps in memory */
    public void beginAudit(int suspectsMax) {
        audit = new KeyAudit(log, suspectsMax, limits.decompressedBytesMax());
    }

    public boolean hasAudit() {
        return audit != null && state != State.ENDED;
    }

    /** Whether {@link #next} will have a request as soon as the local log has answered. */
    public boolean awaitsLog() {
        return state != State.ENDED && next() == NOTHING;
    }

    /** The offset to fetch from, {@link #RANGE} or {@link #NOTHING}. */
    public long next() {
        return switch (state) {
            case LOCATING -> appends > 0 || isDeleting ? NOTHING : RANGE;
            case COMPARING, SEARCHING, SEEKING_TRANSACTIONS -> fetchOffset;
            case AUDITING -> appends > 0 ? NOTHING : fetchOffset;
            // The open transactions are read from the log, which must then have all appends.
            case COPYING ->
                appends < (terms.needsAudit() ? 1 : limits.unacknowledgedAppendsMax())
                                && appendedBytes < limits.unacknowledgedBytesMax()
                        ? fetchOffset
                        : NOTHING;
            case ENDED -> NOTHING;
        };
    }

    /** Also for a local read that has failed. */
    public void onSourceError() {
        if (state != State.ENDED && (state != State.COPYING || rules.mustCompareAfterError())) state = State.LOCATING;
        audit = null;
    }

    /** The source says that the offset is out of range. */
    public void onOutOfRange() {
        if (state != State.ENDED) state = State.LOCATING;
    }

    public List<MirrorEffect> onRange(long start, long end, long nowMillis) throws IOException {
        List<MirrorEffect> effects = new ArrayList<>();
        if (next() != RANGE) return effects;
        sourceStart = start;
        sourceEnd = end;
        // After a failed append, older records are uncopied again.
        if (log.endOffset() < position) uncopiedSinceMillis = -1;
        position = log.endOffset();
        respondedMillis = nowMillis;
        harmlessGaps = Set.of();
        audit = null;
        if (position == log.startOffset()) emptyMillis = nowMillis;
        if (terms.mayDiscard() && terms.needsAudit()) {
            truncate(0, effects);
            return effects;
        }
        if (rules.isTruncated(end, position)) {
            if (shorterSinceMillis < 0) shorterSinceMillis = nowMillis;
            if (nowMillis - shorterSinceMillis >= limits.truncationGraceMillis()) search(end, effects);
            return effects;
        }
        shorterSinceMillis = -1;
        ByteBuffer last = lastBatch();
        if (last != null) noteTimestamp(RecordBatch.maxTimestamp(last, 0), nowMillis);
        if (rules.isOvertaken(start, position)) overtaken(effects);
        else if (last == null) copyUncompared(effects);
        else if (RecordBatch.lastOffset(last, 0) < start) copy(effects);
        else {
            state = State.COMPARING;
            fetchOffset = Math.max(RecordBatch.baseOffset(last, 0), Math.max(start, log.startOffset()));
        }
        return effects;
    }

    private @Nullable ByteBuffer lastBatch() throws IOException {
        long below = position;
        for (int passed = 0; passed < EMPTY_BATCHES_MAX && below > log.startOffset(); passed++) {
            ByteBuffer batch = batchAt(below - 1);
            if (RecordBatch.baseOffset(batch, 0) >= below) return null;
            if (RecordBatch.recordCount(batch, 0) > 0) return batch;
            below = RecordBatch.baseOffset(batch, 0);
        }
        return null;
    }

    private ByteBuffer batchAt(long offset) throws IOException {
        ByteBuffer batches = log.read(offset, 1);
        if (!batches.hasRemaining()) throw new IOException("the log has no batch at offset " + offset);
        return batches.slice(batches.position(), RecordBatch.sizeInBytes(batches, batches.position()));
    }

    private void overtaken(List<MirrorEffect> effects) {
        if (!terms.skipsLostRecords() && !terms.mayDiscard()) stop(Cause.OVERTAKEN, position, effects);
        else if (terms.deletes() && log.startOffset() < position) deleteBelow(position, effects);
        else {
            state = State.COPYING;
            fetchOffset = sourceStart;
        }
    }

    /** The source has compacted the log's last batch away, and with it the evidence of a divergence. */
    private void copyUncompared(List<MirrorEffect> effects) {
        boolean isInDoubt = terms.compacted() && log.startOffset() < position && position < sourceEnd;
        if (isInDoubt && !terms.needsAudit() && !terms.mayDiscard() && rules.mustAuditWithoutLastBatch())
            requireAudit(effects);
        else copy(effects);
    }

    private void copy(List<MirrorEffect> effects) {
        if (terms.mayDiscard() || terms.mustMatch()) realigned(effects);
        else resumeCopying();
    }

    /** @param offset the offset that was fetched */
    public List<MirrorEffect> onRead(long offset, SourceRead read, long nowMillis) throws IOException {
        List<MirrorEffect> effects = new ArrayList<>(1);
        if (state == State.LOCATING || state == State.ENDED || offset != fetchOffset) return effects;
        sourceStart = read.startOffset();
        sourceEnd = read.highWatermark();
        if (read.beginsWithOldFormat()) stop(Cause.OLD_FORMAT, offset, effects);
        else if (rules.isTruncated(sourceEnd, state == State.SEARCHING ? differsAt : position)) state = State.LOCATING;
        else if (state == State.COPYING) append(read, nowMillis, effects);
        else if (state == State.SEEKING_TRANSACTIONS) seekTransactions(read.wholeBatches(), effects);
        else if (state == State.AUDITING) audit(read, effects);
        else compare(read.wholeBatches(), effects);
        respondedMillis = nowMillis;
        return effects;
    }

    private void compare(ByteBuffer theirs, List<MirrorEffect> effects) throws IOException {
        if (!theirs.hasRemaining()) return;
        ByteBuffer own = batchAt(fetchOffset);
        long end = RecordBatch.lastOffset(own, 0) + 1;
        LogComparison comparison = new LogComparison(terms.compacted(), limits.decompressedBytesMax())
                .compare(own, theirs, fetchOffset, end);
        if (state == State.COMPARING) {
            if (rules.hasDiverged(comparison)) search(fetchOffset, effects);
            else if (comparison.matches()) copy(effects);
            else if (!terms.mustMatch()) copyUncompared(effects);
            else if (terms.mayDiscard()) search(fetchOffset, effects);
            else stop(Cause.UNCONFIRMED, fetchOffset, effects);
            return;
        }
        if (comparison.matches()) {
            hasMatch = true;
            sameBelow = end;
        } else {
            differsAt = Math.min(fetchOffset, RecordBatch.baseOffset(own, 0));
        }
        bisect(effects);
    }

    private void search(long differs, List<MirrorEffect> effects) {
        state = State.SEARCHING;
        hasMatch = false;
        differsAt = differs;
        // A record that only one side has proves nothing in a compacted log, so it is not searched.
        sameBelow = rules.mustCopyAnew(terms.compacted()) ? differs : Math.max(log.startOffset(), sourceStart);
        bisect(effects);
    }

    private void bisect(List<MirrorEffect> effects) {
        if (sameBelow < differsAt) {
            fetchOffset = sameBelow + (differsAt - sameBelow) / 2;
        } else if (!terms.mayDiscard()) {
            stop(Cause.DIVERGED, differsAt, effects);
        } else {
            truncate(hasMatch ? differsAt : 0, effects);
        }
    }

    private void truncate(long offset, List<MirrorEffect> effects) {
        state = State.ENDED;
        isTruncating = true;
        effects.add(new MirrorEffect.Truncate(offset));
    }

    private void append(SourceRead read, long nowMillis, List<MirrorEffect> effects) throws IOException {
        ByteBuffer batches = read.wholeBatches();
        while (batches.hasRemaining() && RecordBatch.baseOffset(batches, batches.position()) < position) {
            int at = batches.position();
            if (RecordBatch.lastOffset(batches, at) >= position && RecordBatch.recordCount(batches, at) > 0) {
                search(RecordBatch.baseOffset(batches, at), effects);
                return;
            }
            fetchOffset = Math.max(fetchOffset, RecordBatch.lastOffset(batches, at) + 1);
            batches.position(at + RecordBatch.sizeInBytes(batches, at));
        }
        boolean endsWithGap = fetchOffset > position && fetchOffset == sourceEnd;
        if (batches.hasRemaining() || endsWithGap) {
            if (mayHaveExpired(read, nowMillis) && !mayCopyAcrossGaps(batches, effects)) return;
            send(batches, nowMillis, effects);
        } else if (hasLostMarker(read)) {
            stop(Cause.MARKER_LOST, log.lastStableOffset(), effects);
            return;
        }
        if (position >= sourceEnd) {
            completeMillis = nowMillis;
            uncopiedSinceMillis = respondedMillis;
            if (audit != null && state == State.COPYING) auditFrom(audit.nextOffset());
        }
        long start = Math.min(sourceStart, log.highWatermark());
        if (terms.deletes() && !isDeleting && start > log.startOffset()) deleteBelow(start, effects);
    }

    /**
     * Whether the source may have removed a tombstone or marker that a record here depends on. Its retention begins no earlier than it is
     * written. With delete horizons it also begins no earlier than those records are removed. Half of it is left for clocks that differ.
     */
    private boolean mayHaveExpired(SourceRead read, long nowMillis) {
        if (!terms.compacted() || position == log.startOffset()) return false;
        long sinceMillis = Math.max(uncopiedSinceMillis, read.hasDeleteHorizons() ? emptyMillis : -1);
        return rules.isOvertaken(sourceStart, position)
                || sinceMillis < 0
                || rules.mayHaveExpired(nowMillis - sinceMillis, terms.deleteRetentionMillis());
    }

    /** If not, the state has changed, and the batches are fetched again later. */
    private boolean mayCopyAcrossGaps(ByteBuffer batches, List<MirrorEffect> effects) throws IOException {
        long end = batches.hasRemaining() ? RecordBatch.endOffset(batches) : fetchOffset;
        long records = 0;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            records += RecordBatch.recordCount(batches, at);
        if (records == end - position) return true;
        if (!terms.needsAudit()) {
            requireAudit(effects);
            return false;
        }
        // The keys that the audit has passed may have had tombstones in these gaps.
        audit = null;
        OpenTransactions open = new OpenTransactions(log, batches, end);
        if (open.isEmpty() || harmlessGaps.containsAll(open.gaps()) || !rules.mustSeekOpenTransactions()) return true;
        sought = open;
        state = State.SEEKING_TRANSACTIONS;
        seekFrom(open, 0, effects);
        return false;
    }

    private void seekTransactions(ByteBuffer theirs, List<MirrorEffect> effects) {
        OpenTransactions open = sought;
        if (open == null || !theirs.hasRemaining()) return;
        open.removeFoundIn(theirs);
        if (open.isEmpty()) {
            harmlessGaps = open.gaps();
            resumeCopying();
        } else seekFrom(open, RecordBatch.endOffset(theirs), effects);
    }

    private void seekFrom(OpenTransactions open, long offset, List<MirrorEffect> effects) {
        fetchOffset = Math.max(Math.max(offset, sourceStart), open.firstOffset());
        if (fetchOffset >= position) stop(Cause.MARKER_LOST, open.firstOffset(), effects);
    }

    private void resumeCopying() {
        state = State.COPYING;
        fetchOffset = Math.max(position, sourceStart);
    }

    private void auditFrom(long offset) {
        state = State.AUDITING;
        fetchOffset = Math.max(offset, Math.max(sourceStart, log.startOffset()));
    }

    private void audit(SourceRead read, List<MirrorEffect> effects) throws IOException {
        KeyAudit running = audit;
        if (running == null) return;
        switch (running.onRead(fetchOffset, read)) {
            case READ_MORE -> auditFrom(running.nextOffset());
            case COPY_MORE -> resumeCopying();
            case SAME -> realigned(effects);
            case DIFFERS -> {
                if (rules.mustStopAfterFailedAudit()) stop(Cause.OUTDATED, running.differenceOffset(), effects);
                else realigned(effects);
            }
        }
    }

    /** Kafka reads its two offsets one after the other, so only a second response with the same end is proof. */
    private boolean hasLostMarker(SourceRead read) {
        boolean seemsLost = appends == 0
                && log.highWatermark() == position
                && position == sourceEnd
                && rules.hasLostMarker(log.lastStableOffset(), read);
        boolean isConfirmed = seemsLost && markerMissedAt == position;
        markerMissedAt = seemsLost ? position : -1;
        return isConfirmed;
    }

    private void send(ByteBuffer batches, long nowMillis, List<MirrorEffect> effects) {
        if (rules.isOvertaken(sourceStart, position)) effects.add(new MirrorEffect.Skipped(position, sourceStart));
        long end = fetchOffset;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            end = RecordBatch.lastOffset(batches, at) + 1;
            noteTimestamp(RecordBatch.maxTimestamp(batches, at), nowMillis);
        }
        effects.add(new MirrorEffect.Append(batches, batches.remaining(), position, sourceStart, end));
        appends++;
        appendedBytes += batches.remaining();
        position = end;
        fetchOffset = end;
        harmlessGaps = Set.of();
        // After a skip that was allowed once, the next comparison ends the permission.
        if (terms.mayDiscard()) state = State.LOCATING;
    }

    private void noteTimestamp(long timestampMillis, long nowMillis) {
        if (timestampMillis > nowMillis) return;
        completeMillis = Math.max(completeMillis, timestampMillis);
        uncopiedSinceMillis = Math.max(uncopiedSinceMillis, timestampMillis - TIMESTAMP_AHEAD_MILLIS_MAX);
    }

    private void deleteBelow(long offset, List<MirrorEffect> effects) {
        isDeleting = true;
        effects.add(new MirrorEffect.DeleteBelow(offset));
    }

    /** @param why null if the log has done it */
    public List<MirrorEffect> onDone(MirrorEffect done, @Nullable Refusal why) {
        List<MirrorEffect> effects = new ArrayList<>(0);
        if (done instanceof MirrorEffect.DeleteBelow) isDeleting = false;
        else if (done instanceof MirrorEffect.Append append) appended(append, why, effects);
        else if (isTruncating) {
            isTruncating = false;
            if (why == null) realigned(effects);
            else state = State.LOCATING;
        }
        return effects;
    }

    private void appended(MirrorEffect.Append append, @Nullable Refusal why, List<MirrorEffect> effects) {
        appends--;
        appendedBytes -= append.bytes();
        if (why == null) corruptAttempts = 0;
        else if (state == State.ENDED) return;
        else if (why.code() == ErrorCode.CORRUPT_MESSAGE && ++corruptAttempts >= CORRUPT_ATTEMPTS_MAX)
            stop(Cause.UNUSABLE, append.logEndOffset(), effects);
        else state = State.LOCATING;
    }

    private void requireAudit(List<MirrorEffect> effects) {
        state = State.ENDED;
        effects.add(new MirrorEffect.RequireAudit());
    }

    private void realigned(List<MirrorEffect> effects) {
        state = State.ENDED;
        effects.add(new MirrorEffect.Realigned());
    }

    private void stop(Cause cause, long offset, List<MirrorEffect> effects) {
        state = State.ENDED;
        effects.add(new MirrorEffect.Stop(new MirroredTopic.Stop(cause, offset)));
    }
}
