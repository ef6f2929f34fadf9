package akkord.protocol.queue.consumer;

import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply.Synced;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Settlement;
import akkord.protocol.queue.keeper.Sync;
import akkord.protocol.queue.keeper.Sync.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's side of the protocol with its queue's keeper. It gathers the door's calls into {@link Sync} requests, applies the
 * prefetch, and hands messages to the door only while its lease rules out that another consumer has them.
 *
 * <p>A message is first <em>granted</em>, then <em>being read</em> from the log, and then <em>held</em> by the door. After each call
 * the shell sends {@link #nextSync} and reads {@link #beginRead}. Times are monotonic. Not thread-safe.
 *
 * @param <C> the shell's handle of a call, which comes back when the call is complete
 */
public final class ConsumerCore<C> {

    /**
     * A complete call.
     *
     * @param pulled the message that a pull got, which is now held
     */
    public record Completion<C>(C call, @Nullable Offer pulled) {}

    private enum Kind {
        JOIN,
        SETTLE,
        PREFETCH,
        PULL,
        CLOSE
    }

    private record Call<C>(
            Kind kind,
            Outcome outcome,
            List<Long> offsets,
            @Nullable C handle,
            @Nullable CommitId commit) {}

    /** The acknowledgements of this time share a write of the journal, while the prefetch has plenty of room. */
    private static final long ACK_INTERVAL_MILLIS = 50;

    /** The same for a consumer that is short of room, and still holds about half of its prefetch. */
    private static final long SHORT_ACK_INTERVAL_MILLIS = 5;

    private final String id;
    private final String process;
    private final boolean exclusive;
    private final int priority;
    private final Deque<Call<C>> waiting = new ArrayDeque<>();
    private final List<Call<C>> sent = new ArrayList<>();
    private final Deque<Offer> granted = new ArrayDeque<>();
    private final OffsetSet held = new OffsetSet();
    private final List<Span> unused = new ArrayList<>();

    /** From {@link #acknowledge}. They count against the prefetch until they are sent. */
    private final List<Long> unsentAcks = new ArrayList<>(0);

    private long acksSentMillis = Long.MIN_VALUE;
    private List<Offer> reading = List.of();
    private int prefetch;
    private long number;
    private long lastGrant;
    private @Nullable Sync unanswered;
    private long sentMillis;
    private long leaseEndMillis = Long.MIN_VALUE;
    private boolean isClosing;
    private boolean releasesHeld;
    private boolean hasEnded;
    private @Nullable String selector;

    /** See {@link Sync.Grants}. They let the keeper send grants before it has persisted them. */
    private final Deque<Span> lastGrants = new ArrayDeque<>();

    private int takeovers;

    /** Whether the next pull has passed acknowledgements. */
    private boolean hasPassed;

    /** @param joined completes when the keeper has accepted the consumer */
    public ConsumerCore(String id, String process, int prefetch, boolean exclusive, int priority, C joined) {
        this.id = id;
        this.process = process;
        this.prefetch = prefetch;
        this.exclusive = exclusive;
        this.priority = priority;
        enqueue(Kind.JOIN, joined);
    }

    /** Whether {@link #close} or {@link #end} was called. No further calls are allowed then. */
    public boolean isClosing() {
        return isClosing;
    }

    /** False, and nothing is settled, unless the door holds each of the messages and names it once. */
    public boolean settle(List<Long> offsets, Outcome outcome, C call) {
        return settle(offsets, outcome, null, call);
    }

    /** After the keeper has learned that a commit was aborted, the door holds its messages again. */
    public void holdAgain(List<Long> offsets) {
        offsets.forEach(held::add);
    }

    /** @param commit if set, the settlement counts only if this transaction commits */
    public boolean settle(List<Long> offsets, Outcome outcome, @Nullable CommitId commit, C call) {
        for (int index = 0; index < offsets.size(); index++) {
            if (held.remove(offsets.get(index))) continue;
            offsets.subList(0, index).forEach(held::add);
            return false;
        }
        enqueueAcks();
        enqueueSettlement(offsets, outcome, commit, call);
        return true;
    }

    /** Acknowledges those of the messages that the door holds. The keeper learns it with the next call, or at {@link #acksDueMillis}. */
    public void acknowledge(List<Long> offsets) {
        for (Long offset : offsets) if (held.remove(offset)) unsentAcks.add(offset);
        if (prefetch == 0 || lastGrant < Sync.Grants.BUSY_FROM) enqueueAcks();
    }

    /** When {@link #nextSync} is to be called, at the latest; Long.MAX_VALUE for never. */
    public long acksDueMillis() {
        if (unsentAcks.isEmpty()) return Long.MAX_VALUE;
        // The keeper has to write before the next grant anyway.
        if (lastGrants.size() == Sync.Grants.COUNT_MAX) return acksSentMillis;
        if (unsentAcks.size() < room()) return acksSentMillis + ACK_INTERVAL_MILLIS;
        boolean areFew = unsentAcks.size() < Math.min(prefetch / 2, Sync.GRANT_MAX);
        return acksSentMillis + (areFew ? SHORT_ACK_INTERVAL_MILLIS : 0);
    }

    public void prefetch(int newPrefetch, C call) {
        prefetch = newPrefetch;
        enqueue(Kind.PREFETCH, call);
    }

    public void pull(C call) {
        enqueue(Kind.PULL, call);
    }

    /** As {@link #pull}, but passes waiting acknowledgements, so that the request needs no write of the journal. */
    public void pullFirst(C call) {
        boolean passes = priority == Sync.ONLY_PULLS && !waiting.isEmpty() && canAwaitPull();
        hasPassed |= passes;
        pull(call);
        if (passes) waiting.addFirst(waiting.removeLast());
    }

    /** Sets {@link Sync#selector} for all requests from now on. */
    public void setSelector(@Nullable String next) {
        selector = next;
    }

    public void close(C call) {
        isClosing = true;
        prefetch = 0;
        enqueue(Kind.CLOSE, call);
    }

    /** Makes the close return the held messages as unused, including the one of a pull that is still under way. */
    public void releaseHeldAtClose() {
        releasesHeld = true;
    }

    /** Gives up, after a final refusal. Returns the incomplete calls. */
    public List<C> end() {
        isClosing = true;
        hasEnded = true;
        unanswered = null;
        sent.addAll(waiting);
        List<C> calls = new ArrayList<>();
        for (Call<C> call : sent) if (call.handle != null) calls.add(call.handle);
        sent.clear();
        waiting.clear();
        return calls;
    }

    /** The request to send now, if any. The shell repeats it for as long as {@link #awaits} it. */
    public @Nullable Sync nextSync(long nowMillis) {
        if (hasEnded || (unanswered != null && unanswered.step() != Step.POLL)) return null;
        while (!granted.isEmpty() && held.size() + reading.size() + granted.size() > prefetch)
            Span.append(unused, granted.removeLast().first());
        if (nowMillis >= acksDueMillis()) enqueueAcks();
        boolean hasNews = hasCallToSend() || !unused.isEmpty() || (!granted.isEmpty() && !hasLease(nowMillis));
        if (!hasNews && unanswered != null && (unanswered.room() > 0 || room() == 0)) return null;
        List<Settlement> settlements = new ArrayList<>();
        Step step = hasNews ? gather(settlements) : Step.POLL;
        boolean pulls = !sent.isEmpty() && sent.get(sent.size() - 1).kind == Kind.PULL;
        int room = step == Step.JOIN ? 0 : pulls ? 1 : room();
        unanswered = new Sync(
                id,
                process,
                ++number,
                step,
                prefetch > 0,
                exclusive,
                priority,
                lastGrant,
                room,
                settlements,
                List.copyOf(unused),
                settlements.isEmpty() ? null : sent.get(0).commit,
                new Sync.Grants(takeovers, List.copyOf(lastGrants)),
                selector);
        unused.clear();
        sentMillis = nowMillis;
        if (!settlements.isEmpty()) acksSentMillis = nowMillis;
        return unanswered;
    }

    /** Whether the next request would hold only acknowledgements of pulled messages, or nothing, so that it could go with the next pull. */
    public boolean canAwaitPull() {
        if (prefetch > 0 || !unused.isEmpty() || !granted.isEmpty()) return false;
        for (Call<C> call : waiting)
            if (call.kind != Kind.SETTLE || call.outcome != Outcome.ACK || call.commit != null) return false;
        return true;
    }

    public boolean awaits(Sync sync) {
        return unanswered != null && unanswered.number() == sync.number();
    }

    /** The reply to a replaced poll is ignored: the keeper repeats its grant. */
    public List<Completion<C>> answered(Sync sync, Synced reply, long nowMillis) {
        if (!awaits(sync)) return List.of();
        unanswered = null;
        hasEnded = sync.step() == Step.LEAVE;
        leaseEndMillis = sentMillis + reply.leaseMillis();
        // Settlements are written before they are answered, and all earlier grants with them.
        if (!sync.settlements().isEmpty()) lastGrants.clear();
        // A replaced keeper may repeat a grant that its successor has taken back.
        if (reply.grant() > lastGrant && reply.takeovers() >= takeovers) onGrant(reply);
        // A new keeper grants nothing until a request has its number.
        boolean isNewKeeper = reply.takeovers() > takeovers;
        takeovers = Math.max(takeovers, reply.takeovers());
        List<Completion<C>> complete = new ArrayList<>(sent.size());
        for (Call<C> call : sent) {
            if (call.kind == Kind.PULL && (!hasLease(nowMillis) || (isNewKeeper && granted.isEmpty()))) {
                waiting.addFirst(call);
                continue;
            }
            Offer pulled = call.kind == Kind.PULL ? granted.poll() : null;
            if (call.kind == Kind.PULL && hasPassed) {
                hasPassed = false;
                // The acknowledgements may free the next message of an ordering key.
                if (pulled == null) {
                    waiting.add(call);
                    continue;
                }
            }
            if (pulled != null) held.add(pulled.first());
            if (call.handle != null) complete.add(new Completion<>(call.handle, pulled));
        }
        sent.clear();
        return complete;
    }

    private void onGrant(Synced reply) {
        lastGrant = reply.grant();
        Offer.addSingly(reply.offers(), granted);
        // Only a grant of consecutive messages may be unwritten.
        if (reply.offers().size() != 1) lastGrants.clear();
        else
            lastGrants.add(new Span(
                    reply.offers().get(0).first(), reply.offers().get(0).count()));
        if (lastGrants.size() > Sync.Grants.COUNT_MAX) lastGrants.remove();
    }

    /** The messages to read from the log now, in the order of delivery; empty if there are none. One read at a time. */
    public List<Offer> beginRead(long nowMillis) {
        if (isClosing || !reading.isEmpty() || granted.isEmpty() || !hasLease(nowMillis)) return List.of();
        // The door would get none of them. They go back to the keeper with the next request.
        if (held.size() >= prefetch) return List.of();
        reading = List.copyOf(granted);
        granted.clear();
        return reading;
    }

    /**
     * Ends the read, and returns the messages that the door gets now. The others stay granted.
     *
     * @param count how many of the messages, from the first on, the read has covered
     * @param exists whether the log has a covered message; if not, its records were deleted
     */
    public List<Offer> endRead(int count, LongPredicate exists, long nowMillis) {
        List<Offer> all = reading;
        reading = List.of();
        List<Offer> delivered = new ArrayList<>(count);
        List<Long> missing = new ArrayList<>();
        int covered = hasLease(nowMillis) && !isClosing ? count : 0;
        int next = 0;
        for (; next < covered && held.size() < prefetch; next++) {
            Offer offer = all.get(next);
            if (!exists.test(offer.first())) missing.add(offer.first());
            else if (held.add(offer.first())) delivered.add(offer);
        }
        for (int rest = all.size() - 1; rest >= next; rest--) granted.addFirst(all.get(rest));
        if (!missing.isEmpty()) enqueueSettlement(missing, Outcome.ACK, null, null);
        return delivered;
    }

    /** Whether the door has the message, and has not settled it. */
    public boolean holds(long offset) {
        return held.contains(offset);
    }

    /** Whether no other consumer can have been given this one's messages. */
    public boolean hasLease(long nowMillis) {
        return nowMillis < leaseEndMillis;
    }

    /** Bounds the messages that wait here for a slow client, and that no other consumer can have meanwhile. */
    private int room() {
        long waitingHere = (long) granted.size() + reading.size();
        long room = Math.min(prefetch - held.size() - unsentAcks.size(), 2L * Sync.GRANT_MAX) - waitingHere;
        return (int) Math.max(0, Math.min(Sync.GRANT_MAX, room));
    }

    /** A pull waits for the read in progress, or it would overtake those messages, or miss them. */
    private boolean hasCallToSend() {
        return !waiting.isEmpty() && (waiting.element().kind != Kind.PULL || reading.isEmpty());
    }

    /** Moves waiting calls into the next request. A close goes alone, because a repeated one cannot confirm settlements. */
    private Step gather(List<Settlement> settlements) {
        int offsets = 0;
        while (hasCallToSend()) {
            Call<C> call = waiting.element();
            offsets += call.offsets.size();
            if (!sent.isEmpty()
                    && (call.kind == Kind.CLOSE
                            || offsets > Sync.SETTLED_MAX
                            || !Objects.equals(call.commit, sent.get(0).commit))) break;
            sent.add(waiting.remove());
            if (call.kind == Kind.JOIN) return Step.JOIN;
            if (call.kind == Kind.PULL) break;
            if (call.kind == Kind.SETTLE) add(settlements, call);
            if (call.kind == Kind.CLOSE) {
                for (Offer offer : reading) Span.append(unused, offer.first());
                if (releasesHeld) held.forEach(offset -> Span.append(unused, offset));
                return Step.LEAVE;
            }
        }
        return Step.UPDATE;
    }

    private void add(List<Settlement> settlements, Call<C> call) {
        if (settlements.isEmpty() || settlements.get(settlements.size() - 1).outcome() != call.outcome)
            settlements.add(new Settlement(call.outcome, new ArrayList<>()));
        List<Span> spans = settlements.get(settlements.size() - 1).offsets();
        for (long offset : call.offsets) Span.append(spans, offset);
    }

    private void enqueueSettlement(List<Long> offsets, Outcome outcome, @Nullable CommitId commit, @Nullable C call) {
        int from = 0;
        for (; offsets.size() - from > Sync.SETTLED_MAX; from += Sync.SETTLED_MAX)
            waiting.add(new Call<>(
                    Kind.SETTLE, outcome, List.copyOf(offsets.subList(from, from + Sync.SETTLED_MAX)), null, commit));
        waiting.add(new Call<>(Kind.SETTLE, outcome, List.copyOf(offsets.subList(from, offsets.size())), call, commit));
    }

    private void enqueueAcks() {
        if (unsentAcks.isEmpty()) return;
        enqueueSettlement(unsentAcks, Outcome.ACK, null, null);
        unsentAcks.clear();
    }

    private void enqueue(Kind kind, C call) {
        enqueueAcks();
        waiting.add(new Call<>(kind, Outcome.ACK, List.of(), call, null));
    }
}
