package akkord.actors.share.core;

import akkord.actors.share.core.ShareEvent.Begun;
import akkord.actors.share.core.ShareEvent.Changed;
import akkord.actors.share.core.ShareEvent.Forgotten;
import akkord.actors.share.core.ShareEvent.Held;
import akkord.actors.share.core.ShareEvent.LettersDone;
import akkord.actors.share.core.ShareEvent.StartMoved;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.offsets.OffsetQueue;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.offsets.SparseOffsetSet;
import akkord.protocol.share.ShareReply.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a share-partition. Only events change the persistent part; locks also change without events. */
final class ShareState {

    private final InFlight inFlight = new InFlight();
    private final LettersDue letters = new LettersDue();
    /** Null while no offset waits for its time. */
    private @Nullable DeferredOffsets deferred;

    /**
     * The undelivered offsets that a group with order by key has read ahead; null if there are none. {@link InFlight} shows them as
     * archived, so that they take neither a range nor a lock.
     */
    private @Nullable SparseOffsetSet withheld;

    private boolean begun;
    private @Nullable StartOrigin origin;
    /** The leader epoch in which the current locks were acquired. */
    private int leaderEpoch;

    /** The leader epoch of the log to which the offsets refer; null if it is not known. */
    private @Nullable Integer checkedEpoch;
    /** The last event if it is a {@link Held}; otherwise null. */
    private @Nullable Held handedOver;

    void apply(ShareEvent event) {
        handedOver = event instanceof Held held ? held : null;
        if (event instanceof Begun at) begin(at.startOffset(), at.origin());
        else if (event instanceof StartMoved to) {
            inFlight.startAt(to.startOffset());
            undefer(0, to.startOffset());
            stopWithholding(0, to.startOffset());
            inFlight.changed(0, to.startOffset());
            advanceStart();
        } else if (event instanceof Changed changed) {
            for (StoredStretch each : changed.stretches()) {
                put(InFlightRange.of(each));
                undefer(each.first(), each.last() + 1);
            }
            advanceStart();
            letters.add(changed.letters());
        } else if (event instanceof ShareEvent.Deferred later) later.deferrals().forEach(this::defer);
        else if (event instanceof ShareEvent.ReadAhead read) withhold(read);
        else if (event instanceof ShareEvent.TimersFired fired) {
            if (deferred != null) deferred.fire(fired.wallMillis(), span -> inFlight.changed(span.first(), span.end()));
        } else if (event instanceof Held held) {
            leaderEpoch = held.leaderEpoch();
            held.stretches().forEach(each -> put(InFlightRange.of(each)));
        } else if (event instanceof LettersDone done) letters.done(done.count());
        else if (event instanceof ShareEvent.LettersNumbered numbered) letters.beginSeries(numbered.series());
        else if (event instanceof ShareEvent.EpochChecked checked) onEpochChecked(checked);
        else if (event instanceof Forgotten) forget();
    }

    private void onEpochChecked(ShareEvent.EpochChecked checked) {
        checkedEpoch = checked.leaderEpoch();
        if (checked.end() >= inFlight.end()) return;
        inFlight.endAt(checked.end());
        letters.endAt(checked.end());
        undefer(checked.end(), Long.MAX_VALUE);
        stopWithholding(checked.end(), Long.MAX_VALUE);
        if (deferred != null) deferred.endTimersAt(checked.end());
    }

    @Nullable
    Integer checkedEpoch() {
        return checkedEpoch;
    }

    private void defer(Deferral deferral) {
        if (deferred == null) deferred = new DeferredOffsets();
        deferred.add(deferral);
        put(InFlightRange.of(StoredStretch.done(deferral.first(), deferral.last(), Phase.ARCHIVED)));
    }

    private void undefer(long from, long below) {
        if (deferred == null) return;
        deferred.remove(from, below);
        if (deferred.count() == 0) deferred = null;
    }

    private void advanceStart() {
        inFlight.advanceStart(nextSetAside(0));
    }

    /** The lowest deferred or withheld offset from {@code from} on; Long.MAX_VALUE if there is none. */
    private long nextSetAside(long from) {
        long nextDeferred = deferred == null ? OffsetSet.NONE : deferred.next(from);
        long nextWithheld = withheld == null ? OffsetSet.NONE : withheld.next(from);
        return Math.min(
                nextDeferred == OffsetSet.NONE ? Long.MAX_VALUE : nextDeferred,
                nextWithheld == OffsetSet.NONE ? Long.MAX_VALUE : nextWithheld);
    }

    private void withhold(ShareEvent.ReadAhead read) {
        inFlight.put(InFlightRange.of(StoredStretch.done(read.from(), read.end() - 1, Phase.ARCHIVED)));
        Span.forEach(read.records(), this::withhold);
        advanceStart();
    }

    private void withhold(long offset) {
        if (withheld == null) withheld = new SparseOffsetSet();
        withheld.add(offset);
    }

    private void stopWithholding(long from, long below) {
        if (withheld == null) return;
        withheld.forEach(from, below, withheld::remove);
        if (withheld.isEmpty()) withheld = null;
    }

    /** Sets the state of a range, whose offsets are then no longer withheld. */
    void put(InFlightRange range) {
        inFlight.put(range);
        stopWithholding(range.first(), range.last() + 1);
    }

    @Nullable
    SparseOffsetSet withheld() {
        return withheld;
    }

    /** The lowest unfinished offset from {@code from} on. All offsets from the end of {@link InFlight} on are unfinished. */
    long nextUnfinished(long from) {
        return Math.max(from, Math.min(inFlight.nextUnfinished(from), nextSetAside(from)));
    }

    /** The state of one offset below the end of {@link InFlight}, with deferred and withheld ones as available; null if it is finished. */
    @Nullable
    InFlightRange unfinished(long offset) {
        if (withheld != null && withheld.contains(offset)) return InFlightRange.available(offset, offset, 0);
        if (deferred != null && deferred.contains(offset))
            return InFlightRange.available(offset, offset, deferred.deliveries(offset));
        InFlightRange range = inFlight.at(offset);
        return range == null || range.phase().isDone() ? null : range.within(offset, offset);
    }

    boolean isDelayed(long offset) {
        return deferred != null && deferred.contains(offset) && !deferred.isDue(offset);
    }

    @Nullable
    DeferredOffsets deferred() {
        return deferred;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** A new leader epoch releases all locks. */
    void beginEpoch(int newLeaderEpoch) {
        leaderEpoch = newLeaderEpoch;
        dropLocks();
    }

    /** The acquired ranges, in offset order. */
    List<InFlightRange> held() {
        if (inFlight.acquired() == 0) return List.of();
        return inFlight.all().stream()
                .filter(each -> each.phase() == Phase.ACQUIRED)
                .toList();
    }

    /** Releases all locks without counting the deliveries, as after a crash. */
    void dropLocks() {
        held().forEach(each -> inFlight.put(each.undelivered()));
    }

    private void begin(long startOffset, @Nullable StartOrigin by) {
        begun = true;
        origin = by;
        checkedEpoch = null;
        deferred = null;
        withheld = null;
        inFlight.clear(startOffset);
    }

    private void forget() {
        begun = false;
        checkedEpoch = null;
        origin = null;
        deferred = null;
        withheld = null;
        inFlight.clear(0);
        letters.clear();
    }

    void load(ShareSnapshot snapshot) {
        forget();
        letters.load(snapshot.letters(), snapshot.letterNumbers());
        if (snapshot.startOffset() == State.NEVER_READ) return;
        begin(snapshot.startOffset(), snapshot.origin());
        checkedEpoch = snapshot.checkedEpoch();
        snapshot.stretches().forEach(each -> inFlight.put(InFlightRange.of(each)));
        if (snapshot.deferred() != null) deferred = new DeferredOffsets(snapshot.deferred());
        if (snapshot.withheld() != null) OffsetQueue.forEachStored(snapshot.withheld(), this::withhold);
        if (snapshot.held() != null) apply(snapshot.held());
    }

    ShareSnapshot snapshot() {
        if (!begun) return new ShareSnapshot(State.NEVER_READ, List.of(), letters.all(), null);
        List<StoredStretch> stored = new ArrayList<>();
        inFlight.all().forEach(each -> Changed.append(stored, each.stored()));
        return new ShareSnapshot(
                inFlight.start(),
                stored,
                letters.all(),
                handedOver,
                deferred == null ? null : deferred.stored(),
                origin,
                checkedEpoch,
                withheld == null ? null : withheld.toBytes(),
                letters.storedNumbers());
    }

    InFlight inFlight() {
        return inFlight;
    }

    LettersDue letters() {
        return letters;
    }

    boolean hasBegun() {
        return begun;
    }

    /** See {@link State#begunMillis}. */
    long begunMillis() {
        return origin == null ? 0 : origin.atMillis();
    }

    /** The number of the request that set the start offset; null if there was none. */
    @Nullable
    RequestNumber resetBy() {
        return origin == null ? null : origin.request();
    }

    long startOffset() {
        return begun ? inFlight.start() : State.NEVER_READ;
    }

    State described() {
        if (!begun) return new State(State.NEVER_READ, State.NEVER_READ, 0, 0, 0);
        long waiting = (deferred == null ? 0 : deferred.count()) + (withheld == null ? 0 : withheld.size());
        return new State(
                inFlight.start(),
                inFlight.end(),
                count(-waiting, Phase.ACKNOWLEDGED, Phase.ARCHIVED),
                count(0, Phase.ACQUIRED),
                count(waiting, Phase.AVAILABLE),
                begunMillis());
    }

    /** At most Integer.MAX_VALUE: the gaps of a compacted log can be longer. */
    private int count(long more, Phase... phases) {
        List<Phase> counted = List.of(phases);
        long offsets = inFlight.all().stream()
                .filter(each -> counted.contains(each.phase()))
                .mapToLong(InFlightRange::count)
                .sum();
        return (int) Math.min(Integer.MAX_VALUE, offsets + more);
    }
}
