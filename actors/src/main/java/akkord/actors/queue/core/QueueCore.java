package akkord.actors.queue.core;

import akkord.actors.queue.core.QueueEvent.Arrived;
import akkord.actors.queue.core.QueueEvent.Dropped;
import akkord.actors.queue.core.QueueEvent.Forgotten;
import akkord.actors.queue.core.QueueEvent.Purged;
import akkord.actors.queue.core.QueueEvent.TimePassed;
import akkord.actors.queue.core.QueueEvent.Trimmed;
import akkord.actors.queue.core.QueueEvent.Truncated;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicId;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.order.KeyOrder;
import akkord.protocol.queue.DropDelay;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.UnusedQueue;
import akkord.protocol.queue.keeper.Arrival;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.CopyRun;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.LogReport;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Sync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one durable queue. The shell passes it a batch of inputs, calls {@link #decide}, persists the events and then
 * runs the effects. Times are by the wall clock, and may go back. Not thread-safe.
 */
public final class QueueCore {

    private static final String DELETED = "the queue was deleted";

    /** A use counts from this much later, because its reply takes time to reach the client. */
    static final long REPLY_MILLIS = 1_000;

    private final QueueState state = new QueueState();
    private final QueueOutbox out = new QueueOutbox(state);
    private final MissingSizes sizes = new MissingSizes(state, out);
    private final QueueKeys keys = new QueueKeys(state, out);
    private final QueueLimits limits;
    private final Predicate<String> hasEnded;
    private final Dispatcher dispatcher;
    private final LetterCopies letters;
    private final RoomReservations room = new RoomReservations(state, out);
    private final DropDelay dropDelay = new DropDelay();
    private final UnwrittenEvents unwritten;
    private final List<CatchingUp> catchingUp = new ArrayList<>();
    /** For how many ticks each commit has been in progress. */
    private Map<CommitId, Integer> commitTicks = Map.of();

    private QueueOptions options = QueueOptions.DURABLE;
    private long lastUsedMillis;

    /** A client has closed the last consumer of an auto-delete queue. */
    private boolean isAbandoned;

    private boolean hasRoomForTimers = true;

    private record CatchingUp(long end, Consumer<KeeperReply> to) {}

    /** @param hasEnded whether a node's process is known to be over, so that its consumers need no lease */
    public QueueCore(QueueLimits limits, Predicate<String> hasEnded, long nowMillis) {
        this.limits = limits;
        this.hasEnded = hasEnded;
        this.unwritten = new UnwrittenEvents(state, out, limits);
        this.dispatcher = new Dispatcher(state, out, limits, unwritten);
        this.letters = new LetterCopies(state, out, limits);
        this.lastUsedMillis = nowMillis;
    }

    public void load(QueueSnapshot snapshot) {
        state.load(snapshot);
    }

    /** Applies a persisted event to a new core, oldest first. */
    public void replay(QueueEvent event) {
        state.apply(event);
    }

    public QueueSnapshot snapshot() {
        return state.snapshot();
    }

    /** Called before the first input, and whenever the options change. */
    public void configure(QueueOptions queue, long nowMillis) {
        if (queue.unusedMillis() != options.unusedMillis()) lastUsedMillis = nowMillis;
        options = queue;
        unwritten.configure(queue);
        endConsumersOfEndedProcesses(nowMillis);
    }

    public void handle(KeeperRequest request, Consumer<KeeperReply> to, long nowMillis) {
        if (!(request instanceof KeeperRequest.Consume || request instanceof KeeperRequest.Report))
            unwritten.writeNow();
        if (request instanceof KeeperRequest.Forget) onForget(to);
        else if (isGone()) out.refuse(to, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, DELETED);
        else if (request instanceof KeeperRequest.Consume consume) onSync(consume.sync(), to, nowMillis);
        else if (request instanceof KeeperRequest.Report report) onReport(report.report(), to, nowMillis);
        else if (request instanceof KeeperRequest.CatchUp catchUp) catchingUp.add(new CatchingUp(catchUp.end(), to));
        else if (request instanceof KeeperRequest.Resolve resolve) onResolve(resolve, to, nowMillis);
        else if (request instanceof KeeperRequest.Count) onCount(to, nowMillis);
        else if (request instanceof KeeperRequest.ReserveRoom wanted) room.reserve(wanted, to);
        else if (request instanceof KeeperRequest.ReleaseRoom ended) room.release(ended, to);
        else if (request instanceof KeeperRequest.ListKeys list)
            out.answer(to, keys.list(list.countMax(), isFullOfKeys()));
        else if (request instanceof KeeperRequest.Unblock unblock)
            out.answer(to, keys.unblock(unblock.which(), policy(nowMillis)));
        else if (request instanceof KeeperRequest.Purge purge) onPurge(purge.end(), to, nowMillis);
        else if (request instanceof KeeperRequest.Browse browse) onBrowse(browse, to, nowMillis);
        else if (request instanceof KeeperRequest.ListUnfinished list) onListUnfinished(list.from(), to);
        else if (request instanceof KeeperRequest.Touch || request instanceof KeeperRequest.Abandon) {
            lastUsedMillis = nowMillis;
            isAbandoned = request instanceof KeeperRequest.Abandon && options.autoDelete();
            out.answer(to, new KeeperReply.Done());
        }
    }

    /**
     * Checks the leases. Counting ticks, and not time, keeps a paused keeper from blaming its consumers. Calls must be at least {@link
     * QueueLimits#tickMillis} apart.
     */
    public void tick(long nowMillis) {
        if (state.isClosed()) out.add(new QueueEffect.DeleteQueue());
        if (isGone()) return;
        endConsumersOfEndedProcesses(nowMillis);
        dispatcher.tick(policy(nowMillis));
        for (CatchingUp each : catchingUp)
            out.refuse(each.to, ErrorCode.COORDINATOR_NOT_AVAILABLE, "the queue is still reading its log; try again");
        catchingUp.clear();
        checkCommits();
        unwritten.tick();
        room.tick();
        sizes.tick();
        if (hasListener()) lastUsedMillis = nowMillis;
        if (!isUnused(nowMillis)) return;
        if (options.hasDeadLetters()) out.add(new QueueEffect.CatchUp());
        else close();
    }

    /** Reports the success of {@link QueueEffect.CatchUp}: no message that would become a dead letter is unknown to the keeper. */
    public void caughtUp(long nowMillis) {
        if (isGone()) return;
        advance(nowMillis);
        if (isUnused(nowMillis)) close();
    }

    /**
     * Reports the result of {@link QueueEffect.CopyLetters}. Both lists are empty if the copy failed.
     *
     * @param refused letters that a destination does not accept now, and that must not hold up the others
     */
    public void lettersCopied(List<Span> copied, List<Span> refused, long nowMillis) {
        letters.ended(copied, refused, nowMillis);
    }

    /** Reports the result of {@link QueueEffect.ReadSizes}, which is empty if the read has failed. */
    public void sizesRead(List<Integer> bodyBytes) {
        if (!isGone()) sizes.ended(bodyBytes);
    }

    /** Forgets the copies from former sources, such as queues that were deleted long ago. */
    public void forgetSources(Predicate<TopicId> exists) {
        List<String> former = state.copies().sourcesToForget(exists);
        if (!former.isEmpty()) out.emit(new QueueEvent.SourcesForgotten(former));
    }

    /** Asks for a snapshot. */
    public void park() {
        if (!state.isForgotten()) out.emit(new QueueEvent.Parked());
    }

    /** Ends a batch of inputs. */
    public QueueDecision decide(long nowMillis) {
        if (isGone()) return unwritten.defer(out.drain(), dispatcher::room, nowMillis);
        advance(nowMillis);
        if (!catchingUp.isEmpty()) unwritten.writeNow();
        catchingUp.removeIf(each -> {
            boolean isDone = each.end <= state.end() || isFull();
            if (isDone) out.answer(each.to, new KeeperReply.Done());
            return isDone;
        });
        room.grant(options, dispatcher::expectsToGrant);
        letters.startNext(nowMillis);
        if (options.bytesMax() != QueueOptions.NONE) sizes.startNext();
        isAbandoned = isAbandoned && !hasListener();
        if (isAbandoned && letters.isIdle() && state.prepared().isEmpty()) close();
        return unwritten.defer(out.drain(), dispatcher::room, nowMillis);
    }

    /** When {@link #decide} is to be called, at the latest; Long.MAX_VALUE for never. */
    public long nextDeadlineMillis() {
        if (isGone()) return Long.MAX_VALUE;
        return Math.min(state.backlog().nextTimerMillis(), Math.min(letters.nextMillis(), dropDelay.endMillis()));
    }

    /** Whether the queue has no work that would start without a request, so that its keeper can passivate. */
    public boolean isIdle() {
        return state.isForgotten()
                || (state.consumers().isEmpty()
                        && !state.isClosed()
                        && letters.isIdle()
                        && state.prepared().isEmpty()
                        && nextDeadlineMillis() == Long.MAX_VALUE
                        && options.unusedMillis() == QueueOptions.NONE);
    }

    public boolean isForgotten() {
        return state.isForgotten();
    }

    /** Timers come first, so that no expired message is delivered; the length comes last, so that it counts no delivered one. */
    private void advance(long nowMillis) {
        unwritten.releaseIfAllAreHeard(policy(nowMillis));
        if (state.backlog().nextTimerMillis() <= nowMillis) out.emit(new TimePassed(policy(nowMillis)));
        dispatcher.dispatch(options.singleActiveConsumer());
        long excess = options.overflow() == QueueOptions.Overflow.DROP_HEAD ? excessCount() : 0;
        if (dropDelay.update(excess > 0 && dispatcher.expectsToGrant(), nowMillis)) return;
        if (excess > 0) out.emit(new Dropped(excess, policy(nowMillis)));
    }

    /** Whether the queue is above its limit, because a consumer is about to take messages. */
    boolean delaysDrop() {
        return dropDelay.endMillis() != Long.MAX_VALUE;
    }

    private long excessCount() {
        return Math.max(
                options.lengthMax() == QueueOptions.NONE ? 0 : state.backlog().readyCount() - options.lengthMax(),
                options.bytesMax() == QueueOptions.NONE ? 0 : state.backlog().countAbove(options.bytesMax()));
    }

    private void onSync(Sync sync, Consumer<KeeperReply> to, long nowMillis) {
        if (sync.step() == Sync.Step.JOIN) endConsumersOfEndedProcesses(nowMillis);
        if (sync.step() != Sync.Step.POLL) lastUsedMillis = nowMillis;
        dispatcher.sync(sync, to, policy(nowMillis));
    }

    private void onReport(LogReport report, Consumer<KeeperReply> to, long nowMillis) {
        boolean fits = report.basisEnd() == state.end()
                && report.basisEpoch() == state.leaderEpoch()
                && report.leaderEpoch() >= state.leaderEpoch();
        // After a report without news, the leader may be silent for long.
        if (report.to() <= state.end()) unwritten.writeNow();
        if (fits) {
            if (report.from() < state.end()) truncate(report.from(), nowMillis);
            if (state.start() < Math.min(report.logStart(), state.end())) out.emit(new Trimmed(report.logStart()));
            if (report.to() > state.end() && !isFull()) {
                unwritten.onArrival(report);
                out.emit(new Arrived(
                        report.arrivals().stream()
                                .map(each -> asOf(nowMillis, each))
                                .toList(),
                        report.to(),
                        report.leaderEpoch(),
                        report.copies()));
                if (!report.keys().isEmpty()) out.emit(new QueueEvent.Keyed(report.keys()));
                if (options.passesOverflowOn()) passOverflowOn(report.copies(), nowMillis);
            }
        }
        out.answer(to, new KeeperReply.Position(state.start(), state.end(), state.leaderEpoch(), isFull()));
    }

    private void passOverflowOn(@Nullable List<CopyRun> copies, long nowMillis) {
        if (copies == null || copies.isEmpty()) return;
        List<Span> excess = state.backlog().overflowing(copies, options);
        if (!excess.isEmpty()) out.emit(new QueueEvent.Overflowed(excess, policy(nowMillis)));
    }

    /** Ends the consumers that hold lost messages, or their settlements would apply to the next messages at those offsets. */
    private void truncate(long end, long nowMillis) {
        dispatcher.endIf(
                holder -> unwritten.awaits(holder)
                        || holder.held.next(end) != OffsetSet.NONE
                        || state.prepared().stream()
                                .anyMatch(part -> part.consumer().equals(holder.id)),
                policy(nowMillis));
        dispatcher.forgetSkipped();
        out.emit(new Truncated(end));
    }

    /** Drops a delay that has passed, and gives messages with the lifetime 0 their expiry. */
    private Arrival asOf(long nowMillis, Arrival each) {
        boolean once = each.expiresMillis() == MessageTerms.UNLESS_TAKEN;
        long expires =
                once ? MessageTerms.takenByMillis(each.dueMillis(), hasListener(), nowMillis) : each.expiresMillis();
        return new Arrival(
                each.first(),
                each.count(),
                each.priority(),
                each.dueMillis() > nowMillis ? each.dueMillis() : 0,
                expires,
                each.bodyBytes(),
                once);
    }

    private void onResolve(KeeperRequest.Resolve resolve, Consumer<KeeperReply> to, long nowMillis) {
        if (state.prepared().stream().anyMatch(part -> part.commit().equals(resolve.commit())))
            out.emit(new QueueEvent.Resolved(resolve.commit(), resolve.committed(), policy(nowMillis)));
        out.answer(to, new KeeperReply.Done());
    }

    /** A commit gets as much time as a silent consumer. */
    private void checkCommits() {
        Map<CommitId, Integer> older = new HashMap<>();
        for (QueueEvent.Prepared part : state.prepared())
            older.put(part.commit(), commitTicks.getOrDefault(part.commit(), 0) + 1);
        commitTicks = older;
        older.forEach((commit, ticks) -> {
            if (ticks > QueueLimits.LEASE_TICKS) out.add(new QueueEffect.ResolveCommit(commit));
        });
    }

    private boolean hasListener() {
        return state.consumers().stream().anyMatch(holder -> holder.listens);
    }

    private void onCount(Consumer<KeeperReply> to, long nowMillis) {
        advance(nowMillis);
        out.answer(to, new KeeperReply.Counted(state.counts()));
    }

    private void onPurge(long end, Consumer<KeeperReply> to, long nowMillis) {
        advance(nowMillis);
        long before = waitingCount();
        if (before > 0) out.emit(new Purged(end));
        out.answer(to, new KeeperReply.Purged(before - waitingCount()));
    }

    private void onBrowse(KeeperRequest.Browse browse, Consumer<KeeperReply> to, long nowMillis) {
        advance(nowMillis);
        List<Offer> offers = new ArrayList<>();
        long offset = state.backlog().nextReady(Math.max(0, browse.from()));
        for (int left = Math.min(browse.countMax(), Sync.GRANT_MAX); left > 0 && offset != OffsetSet.NONE; left--) {
            Offer.append(offers, offset, state.backlog().mark(offset));
            offset = state.backlog().nextReady(offset + 1);
        }
        out.answer(to, new KeeperReply.Listed(offers));
    }

    private void onListUnfinished(long from, Consumer<KeeperReply> to) {
        long below = Math.min(state.end(), Math.max(from, state.start()) + KeeperReply.Unfinished.RANGE_MAX);
        byte[] offsets = state.backlog().unfinished(from, below).toBytes();
        out.answer(to, new KeeperReply.Unfinished(offsets, below, below == state.end(), state.leaderEpoch()));
    }

    private void onForget(Consumer<KeeperReply> to) {
        refuseWaiting();
        if (!state.isForgotten()) out.emit(new Forgotten());
        out.answer(to, new KeeperReply.Done());
    }

    private boolean isUnused(long nowMillis) {
        return letters.isIdle()
                && state.prepared().isEmpty()
                && !hasListener()
                && !UnusedQueue.waitsForDelayed(options, state.backlog().delayedCount())
                && UnusedQueue.isDue(
                        options, lastUsedMillis + REPLY_MILLIS, state.backlog().nextExpiryMillis(), nowMillis);
    }

    /** The deletion of the topic cannot be called off, so from now on no declaration may be confirmed, not even by the next keeper. */
    private void close() {
        refuseWaiting();
        out.emit(new QueueEvent.Closed());
        out.add(new QueueEffect.DeleteQueue());
    }

    private void refuseWaiting() {
        dispatcher.refuseAll(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, DELETED);
        room.refuseWaiting(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, DELETED);
        for (CatchingUp each : catchingUp) out.refuse(each.to, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, DELETED);
        catchingUp.clear();
    }

    private boolean isGone() {
        return state.isForgotten() || state.isClosed();
    }

    private void endConsumersOfEndedProcesses(long nowMillis) {
        Map<String, Boolean> ended = new HashMap<>();
        dispatcher.endIf(holder -> ended.computeIfAbsent(holder.process, hasEnded::test), policy(nowMillis));
    }

    private long waitingCount() {
        return state.backlog().readyCount() + state.backlog().delayedCount();
    }

    public long timerCount() {
        return state.backlog().timerCount();
    }

    /** Without room in the node's memory, the keeper acts as at its own limit of timers. */
    public void setRoomForTimers(boolean hasRoom) {
        hasRoomForTimers = hasRoom;
    }

    /** Returns the heap by which the queue recognizes repeated copies. */
    public long copyBytes() {
        return state.copies().heapBytes();
    }

    /** The heap of the order by key. */
    public long keyBytes() {
        KeyOrder order = state.backlog().keys();
        return order == null ? 0 : order.heapBytes();
    }

    /** Whether the keeper takes no further messages until ordered ones are settled. */
    public boolean isFullOfKeys() {
        return keyBytes() > (hasRoomForTimers ? limits.keyBytesMax() : 0);
    }

    private boolean isFull() {
        return !hasRoomForTimers || timerCount() >= limits.timersMax() || isFullOfKeys();
    }

    private Policy policy(long nowMillis) {
        return Policy.of(options, nowMillis);
    }
}
