package akkord.actors.share.core;

import akkord.actors.share.core.ShareEffect.LettersLost;
import akkord.actors.share.core.ShareEvent.Begun;
import akkord.actors.share.core.ShareEvent.Forgotten;
import akkord.actors.share.core.ShareEvent.Held;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.group.GroupRevision;
import akkord.protocol.offsets.SparseOffsetSet;
import akkord.protocol.order.KeyReport;
import akkord.protocol.order.Unblocking;
import akkord.protocol.partition.LogReader;
import akkord.protocol.share.AckBatch;
import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.OffsetRange;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareCommand.LateRanges;
import akkord.protocol.share.ShareReply;
import akkord.protocol.share.ShareReply.Acknowledged;
import akkord.protocol.share.ShareReply.Acquired;
import akkord.protocol.share.ShareReply.Available;
import akkord.protocol.share.ShareReply.Released;
import akkord.protocol.share.ShareReply.StartSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one share-partition. Each method updates the state and returns the effects to run. The time
 * passed in must not decrease. Not thread-safe.
 */
public final class ShareCore {

    private final ShareState state = new ShareState();
    private final ShareOutbox out = new ShareOutbox(state);
    private final Supplier<ShareLimits> limits;
    private final Acquisition acquisition;
    private final Acknowledgement acknowledgement;
    private final Release release;
    private final LetterCopies copies;
    private final Delays delays;
    private final Waiters waiters = new Waiters();

    /** Null unless the group orders by key. Read it with {@link #ordered()}. */
    private @Nullable OrderedDelivery ordered;

    /** @param newLetterSeries gives a number that it has never given */
    public ShareCore(Supplier<ShareLimits> limits, LongSupplier newLetterSeries) {
        this.limits = limits;
        delays = new Delays(state, out, limits);
        release = new Release(state, out, delays, limits);
        acquisition = new Acquisition(state, out, release, delays, limits);
        acknowledgement = new Acknowledgement(state, release, limits);
        copies = new LetterCopies(state, out, limits, newLetterSeries);
    }

    /** Applies a persisted event to a new core, oldest first. */
    public void replay(ShareEvent event) {
        // earlier locks are stale: a later keeper may have given the records to other members without persisting that
        state.dropLocks();
        state.apply(event);
    }

    /** Called after the last persisted event. */
    public void recovered(long nowMillis) {
        release.recovered(nowMillis);
    }

    /** Extends all locks by the time for which the keeper was blocked and could not handle acknowledgements. */
    public void heldUp(long millis) {
        release.heldUp(millis);
    }

    /** Persists the locks for the next keeper. The last call to this core. */
    public List<ShareEffect> handOver() {
        List<HeldStretch> held = state.held().stream().map(InFlightRange::held).toList();
        if (!held.isEmpty()) out.emit(new Held(held, state.leaderEpoch()));
        return out.drain();
    }

    /** The acquired ranges, in offset order. */
    List<InFlightRange> held() {
        return state.held();
    }

    public void load(ShareSnapshot snapshot) {
        state.load(snapshot);
    }

    public ShareSnapshot snapshot() {
        return state.snapshot();
    }

    /** @param beginAt the start offset if the group has none yet; {@code Acquire.UNKNOWN} leaves it unset */
    public List<ShareEffect> acquire(
            String member, ReadableLog readable, int recordsMax, long beginAt, Consumer<Acquired> to, long nowMillis) {
        if (!agreesWith(readable)) {
            out.answer(
                    to,
                    new Acquired(
                            null,
                            List.of(),
                            limits.get().lockMillis(),
                            state.startOffset(),
                            state.checkedEpoch(),
                            false));
            return done(nowMillis);
        }

        int most = release.isLedIn(readable.leaderEpoch()) ? recordsMax : 0;
        delays.logEndSeen(readable.end());
        delays.timePassed(nowMillis);
        release.timePassed(nowMillis);
        OrderedDelivery byKey = ordered();
        out.answer(
                to,
                byKey == null
                        ? acquisition.acquire(member, readable, most, beginAt, nowMillis)
                        : byKey.acquire(member, readable, most, beginAt, nowMillis));
        if (state.hasBegun()
                && state.checkedEpoch() == null
                && readable.earlier() != null
                && readable.leaderEpoch() >= 0)
            out.emit(new ShareEvent.EpochChecked(state.leaderEpoch(), Long.MAX_VALUE));

        return done(nowMillis);
    }

    /**
     * Drops the state of the offsets that a new leader's log has lost, in a power failure or an unclean election, because other records
     * take them. Returns false if the member has yet to say where the last checked epoch ends.
     */
    private boolean agreesWith(ReadableLog log) {
        Integer checked = state.checkedEpoch();
        if (checked == null) return true;
        // A new keeper has forgotten the epoch of its locks, and must not serve an older one.
        if (state.leaderEpoch() < checked) state.beginEpoch(checked);
        if (log.leaderEpoch() <= checked) return true;
        LogReader.EpochEnd earlier = log.earlier();
        if (earlier == null || earlier.leaderEpoch() != checked) return false;
        if (earlier.endOffset() < state.inFlight().end()) forgetKeys();
        else if (ordered != null) ordered.scans().leaderChanged();
        long lettersBefore = lettersDue();
        out.emit(new ShareEvent.EpochChecked(log.leaderEpoch(), earlier.endOffset()));
        if (lettersDue() < lettersBefore) copies.forget();
        delays.reset();
        return true;
    }

    public List<ShareEffect> acquireRest(String member, OffsetRange rest, Consumer<Acquired> to, long nowMillis) {
        out.answer(to, acquisition.acquireRest(member, rest, nowMillis));
        return done(nowMillis);
    }

    public List<ShareEffect> giveBack(String member, List<OffsetRange> ranges, long nowMillis) {
        release.giveBack(member, ranges);
        return done(nowMillis);
    }

    public List<ShareEffect> giveBackLate(String member, LateRanges late, long nowMillis) {
        release.giveBackLate(member, late);
        return done(nowMillis);
    }

    public List<ShareEffect> acknowledge(
            String member, List<AckBatch> batches, Consumer<Acknowledged> to, long nowMillis) {
        delays.timePassed(nowMillis);
        release.timePassed(nowMillis);
        Refusal why = acknowledgement.acknowledge(member, batches, nowMillis);
        if (why == null && ordered != null) ordered.acknowledged(batches);
        out.answer(to, new Acknowledged(why));
        return done(nowMillis);
    }

    public List<ShareEffect> releaseAll(String member, Consumer<Released> to, long nowMillis) {
        delays.timePassed(nowMillis);
        release.releaseAll(member);
        if (ordered != null) ordered.left(member);
        out.answer(to, new Released(null));
        return done(nowMillis);
    }

    public List<ShareEffect> awaitAvailable(
            ReadableLog readable, long withinMillis, Consumer<Available> to, long nowMillis) {
        delays.logEndSeen(readable.end());
        OrderedDelivery byKey = ordered();
        if (byKey != null) byKey.wanted(readable, nowMillis);
        waiters.add(readable, nowMillis + withinMillis, to, limits.get().waitersMax(), nowMillis);
        return done(nowMillis);
    }

    public List<ShareEffect> readState(Consumer<ShareReply.State> to, long nowMillis) {
        out.answer(to, state.described());
        return done(nowMillis);
    }

    public List<ShareEffect> setStart(
            long offset,
            @Nullable Integer leaderEpoch,
            @Nullable RequestNumber number,
            Consumer<StartSet> to,
            long nowMillis) {
        boolean isLate = number != null && number.precedes(state.resetBy());
        // A copy of the last reset must not undo what members have acknowledged since.
        boolean isRepeated = number != null && number.equals(state.resetBy());
        if (!isLate && !isRepeated) {
            out.emit(new Begun(offset, new StartOrigin(nowMillis, number)));
            if (leaderEpoch != null) out.emit(new ShareEvent.EpochChecked(leaderEpoch, Long.MAX_VALUE));
            delays.reset();
            forgetKeys();
        }
        out.answer(to, new StartSet(isLate ? ShareRefusals.lateReset() : null));
        return done(nowMillis);
    }

    /** Whether the share-partition has no state to keep. */
    public boolean isForgotten() {
        return !state.hasBegun() && state.letters().all().isEmpty();
    }

    /** @param ifBegunMillis see {@link akkord.protocol.share.ShareCommand.Forget} */
    public List<ShareEffect> forget(@Nullable Long ifBegunMillis, Consumer<ShareReply.Forgotten> to, long nowMillis) {
        if (ifBegunMillis != null && state.hasBegun() && ifBegunMillis != state.begunMillis()) {
            out.answer(to, new ShareReply.Forgotten(GroupRevision.CHANGED));
            return done(nowMillis);
        }
        List<DeadLetter> letters = state.letters().all();
        if (state.hasBegun() || !letters.isEmpty()) out.emit(new Forgotten());
        if (!letters.isEmpty()) out.lost(new LettersLost(letters));
        copies.forget();
        forgetKeys();
        delays.reset();
        out.answer(to, new ShareReply.Forgotten(null));
        return done(nowMillis);
    }

    /**
     * Reports the result of a {@link ShareEffect.CopyLetters}.
     *
     * @param count how many of its offsets, from the first, are in the dead-letter topic
     * @param isStuck whether to back off before copying the rest
     */
    public List<ShareEffect> lettersCopied(int copy, long count, boolean isStuck, long nowMillis) {
        copies.copied(copy, count, isStuck, nowMillis);
        return done(nowMillis);
    }

    /** Reports the result of a {@link ShareEffect.ScanDelays}; an empty one if it failed. */
    public List<ShareEffect> delaysScanned(ShareEffect.ScanDelays scan, DelayedRecords.Scan result, long nowMillis) {
        delays.timePassed(nowMillis);
        delays.scanned(scan, result);
        return done(nowMillis);
    }

    /** Reports the result of a {@link ShareEffect.ScanKeys}; an empty one if it failed. */
    public List<ShareEffect> keysScanned(ShareEffect.ScanKeys scan, RecordKeys.Scan result, long nowMillis) {
        delays.timePassed(nowMillis);
        OrderedDelivery byKey = ordered();
        if (byKey != null) byKey.scans().scanned(scan, result, nowMillis);
        return done(nowMillis);
    }

    public List<ShareEffect> listKeys(int countMax, Consumer<ShareReply.KeysListed> to, long nowMillis) {
        OrderedDelivery byKey = ordered();
        out.answer(to, new ShareReply.KeysListed(byKey == null ? KeyReport.EMPTY : byKey.report(countMax, nowMillis)));
        return done(nowMillis);
    }

    public List<ShareEffect> unblock(Unblocking which, Consumer<ShareReply.Unblocked> to, long nowMillis) {
        OrderedDelivery byKey = ordered();
        out.answer(to, byKey == null ? new ShareReply.Unblocked(null, List.of()) : byKey.unblock(which, nowMillis));
        return done(nowMillis);
    }

    /** The heap of the order by key. */
    public long keyBytes() {
        if (ordered != null) return ordered.heapBytes();
        SparseOffsetSet withheld = state.withheld();
        return withheld == null ? 0 : withheld.heapBytes();
    }

    /** Whether the keeper has stopped reading keys for lack of memory. */
    public boolean isFullOfKeys() {
        OrderedDelivery byKey = ordered();
        return byKey != null && byKey.scans().isFull();
    }

    /** Returns the rules of order by key for the group's present settings; null if it has no order. */
    private @Nullable OrderedDelivery ordered() {
        OrderLimits order = limits.get().order();
        if (ordered != null && (order == null || !order.source().equals(ordered.source()))) forgetKeys();
        if (ordered == null && order != null)
            ordered = new OrderedDelivery(state, out, acquisition, release, delays, limits);
        return ordered;
    }

    private void forgetKeys() {
        ordered = null;
        state.inFlight().listen(null);
    }

    /** Whether some offsets wait for their time. There may be millions. */
    public boolean hasDeferred() {
        return state.deferred() != null;
    }

    /** The number of offsets that wait to be copied to the dead-letter topic. */
    public long lettersDue() {
        return state.letters().all().stream().mapToLong(DeadLetter::count).sum();
    }

    /** Releases expired locks and starts copying due dead letters, including those of a previous keeper. */
    public List<ShareEffect> timePassed(long nowMillis) {
        delays.timePassed(nowMillis);
        release.timePassed(nowMillis);
        return done(nowMillis);
    }

    /** When {@link #timePassed} is to be called, at the latest; Long.MAX_VALUE: never. */
    public long nextDeadlineMillis() {
        OrderedDelivery byKey = ordered();
        long scanMillis = byKey == null ? Long.MAX_VALUE : byKey.scans().nextDeadlineMillis();
        return Math.min(
                Math.min(scanMillis, delays.nextDeadlineMillis()),
                Math.min(release.nextDeadlineMillis(), copies.nextDeadlineMillis()));
    }

    /** Whether no records are acquired and no dead letters are due, so that the keeper can passivate. */
    public boolean isIdle() {
        return !copies.areUnderWay() && state.held().isEmpty();
    }

    private List<ShareEffect> done(long nowMillis) {
        copies.copyMore(nowMillis);
        delays.scanMore(nowMillis);
        OrderedDelivery byKey = ordered();
        if (byKey != null) byKey.advance(nowMillis);
        waiters.ready(byKey == null ? acquisition::isPossible : readable -> byKey.isPossible(), nowMillis)
                .forEach(to -> out.answer(to, new Available()));
        return out.drain();
    }

    public long timerCount() {
        DeferredOffsets deferred = state.deferred();
        return deferred == null ? 0 : deferred.timerCount();
    }

    /** Without room in the node's memory, the keeper acts as at its own limit of timers. */
    public void setRoomForTimers(boolean hasRoom) {
        delays.setRoomForTimers(hasRoom);
    }
}
