package akkord.actors.queue.core;

import akkord.actors.queue.core.QueueEvent.Granted;
import akkord.actors.queue.core.QueueEvent.Joined;
import akkord.actors.queue.core.QueueEvent.Left;
import akkord.actors.queue.core.QueueEvent.Settled;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.SkippedMessages;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Settlement;
import akkord.protocol.queue.keeper.Sync;
import akkord.protocol.queue.keeper.Sync.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves a queue's consumers: applies their requests once, shares the ready messages among them in turn, and ends their leases. A
 * consumer is granted messages only while it has a request open and has received its previous grant.
 */
final class Dispatcher {

    /** Bounds the size of one journal write. */
    private static final int GRANTED_PER_DECISION_MAX = 20_000;

    private final QueueState state;
    private final QueueOutbox out;
    private final QueueLimits limits;
    private final UnwrittenEvents unwritten;
    private final SkippedMessages skipped = new SkippedMessages();
    private final Map<String, Presence> presences = new HashMap<>();

    /** The requests that are answered in this decision. */
    private final Map<String, Request> urgent = new LinkedHashMap<>();

    private final Map<String, Request> polls = new LinkedHashMap<>();
    private long turns;
    private boolean hasPriorities;

    private record Request(Holder holder, Presence presence, Sync sync, Consumer<KeeperReply> to) {}

    /** The state of a consumer that is not persisted. A new keeper starts each lease afresh. */
    private static final class Presence {
        int silentTicks;
        long latestNumber;
        long lastTurn;
        int priority;
        /** The room of its last request that no grant has used. */
        long room;
        /** Whether its last request could not name all its room. */
        boolean mayHaveMoreRoom;

        /** The messages that the consumer has settled with {@link Outcome#SKIP}. */
        OffsetSet skipped = new OffsetSet();

        @Nullable
        String selector;
    }

    Dispatcher(QueueState state, QueueOutbox out, QueueLimits limits, UnwrittenEvents unwritten) {
        this.state = state;
        this.out = out;
        this.limits = limits;
        this.unwritten = unwritten;
    }

    void sync(Sync sync, Consumer<KeeperReply> to, Policy policy) {
        if (state.consumer(sync.consumer()) == null && !join(sync, to)) return;
        Holder holder = Objects.requireNonNull(state.consumer(sync.consumer()));
        Presence presence = presence(holder);
        if (sync.number() < Math.max(presence.latestNumber, holder.number)) {
            out.refuse(to, ErrorCode.COORDINATOR_NOT_AVAILABLE, "the consumer has sent a later request");
            return;
        }
        presence.latestNumber = sync.number();
        presence.silentTicks = 0;
        presence.priority = sync.priority();
        presence.room = sync.room();
        presence.mayHaveMoreRoom = sync.step() == Step.JOIN || sync.room() >= Sync.GRANT_MAX;
        hasPriorities |= sync.priority() != 0 && !sync.onlyPulls();
        Request replaced = removeRequest(holder.id);
        if (replaced != null)
            out.refuse(replaced.to, ErrorCode.COORDINATOR_NOT_AVAILABLE, "the consumer has sent a later request");
        if (!Objects.equals(presence.selector, sync.selector()))
            presence.skipped = skipped.of(sync.selector(), presence.skipped);
        presence.selector = sync.selector();
        if (!unwritten.claim(holder, sync)) {
            end(holder, policy);
            refuseEnded(to);
            return;
        }
        settle(holder, sync, policy);
        if (sync.step() == Step.LEAVE) {
            end(holder, policy);
            out.answer(to, new KeeperReply.Synced(0, List.of(), 0));
            return;
        }
        boolean waits = sync.step() == Step.POLL && sync.lastGrant() >= holder.grant && !unwritten.awaits(holder);
        (waits ? polls : urgent).put(holder.id, new Request(holder, presence, sync, to));
    }

    /** Grants ready messages, and answers the requests that got some or cannot wait. */
    void dispatch(boolean singleActiveConsumer) {
        long ready = Math.min(state.backlog().deliverableCount(), GRANTED_PER_DECISION_MAX);
        List<Request> candidates = ready > 0 ? candidates(singleActiveConsumer) : List.of();
        for (int left = (int) ready; left > 0 && !candidates.isEmpty(); )
            left -= grant(ofHighestPriority(candidates), left);
        urgent.values().forEach(this::answer);
        urgent.clear();
    }

    /** Ends the consumers whose lease has run out, and answers all polls, so that the others renew theirs. */
    void tick(Policy policy) {
        endIf(holder -> ++presence(holder).silentTicks > QueueLimits.LEASE_TICKS, policy);
        urgent.putAll(polls);
        polls.clear();
        forgetSkippedBelow(state.start());
    }

    /** Returns how many messages the listening consumers would take now. It stops counting above the size of a grant. */
    long room() {
        long room = 0;
        for (Holder holder : state.consumers()) {
            if (holder.listens) room += presence(holder).room;
            if (room >= Sync.GRANT_MAX) break;
        }
        return room;
    }

    /** Whether messages are ready for a consumer that has room, and whose next request is on its way. One that has missed a tick does not count. */
    boolean expectsToGrant() {
        if (state.backlog().deliverableCount() == 0) return false;
        for (Holder holder : state.consumers()) {
            Presence presence = presence(holder);
            if (holder.listens
                    && (presence.room > 0 || presence.mayHaveMoreRoom)
                    && presence.silentTicks <= 1
                    && !polls.containsKey(holder.id)) return true;
        }
        return false;
    }

    /** For a log that has lost records, since other messages will take their offsets. */
    void forgetSkipped() {
        forgetSkippedBelow(Long.MAX_VALUE);
    }

    private void forgetSkippedBelow(long offset) {
        skipped.removeBelow(offset);
        for (Presence presence : presences.values()) presence.skipped.removeBelow(offset);
    }

    void endIf(Predicate<Holder> condition, Policy policy) {
        for (Holder holder : List.copyOf(state.consumers())) if (condition.test(holder)) end(holder, policy);
    }

    void refuseAll(ErrorCode code, String message) {
        urgent.putAll(polls);
        urgent.values().forEach(request -> out.refuse(request.to, code, message));
        urgent.clear();
        polls.clear();
        presences.clear();
    }

    /** Answers the request itself if the consumer cannot join. */
    private boolean join(Sync sync, Consumer<KeeperReply> to) {
        if (sync.step() == Step.LEAVE) out.answer(to, new KeeperReply.Synced(0, List.of(), 0));
        else if (sync.step() != Step.JOIN) refuseEnded(to);
        else if (state.consumers().size() >= limits.consumersMax())
            out.refuse(
                    to,
                    ErrorCode.GROUP_MAX_SIZE_REACHED,
                    "the queue has " + limits.consumersMax() + " consumers already (akkord.queue.consumers-max)");
        else if (!sync.onlyPulls() && hasListener(holder -> holder.exclusive))
            out.refuse(to, Condition.EXCLUSIVE_CONSUMER, "the queue has an exclusive consumer");
        else if (sync.exclusive() && hasListener(holder -> true))
            out.refuse(to, Condition.EXCLUSIVE_CONSUMER, "the queue has consumers, so none can be exclusive");
        else {
            out.emit(new Joined(sync.consumer(), sync.process(), sync.listens(), sync.exclusive()));
            return true;
        }
        return false;
    }

    private void settle(Holder holder, Sync sync, Policy policy) {
        if (sync.number() == holder.number) return;
        List<Span> unused = new ArrayList<>(sync.unused());
        if (sync.step() == Step.LEAVE && sync.lastGrant() < holder.grant) unused.addAll(holder.lastGranted);
        if (sync.settlements().isEmpty() && unused.isEmpty() && sync.listens() == holder.listens) return;
        for (Settlement settlement : sync.settlements())
            if (settlement.outcome() == Outcome.SKIP)
                Span.forEach(settlement.offsets(), offset -> {
                    if (holder.held.contains(offset)) presence(holder).skipped.add(offset);
                });
        CommitId commit = sync.commit();
        out.emit(new Settled(
                holder.id,
                sync.number(),
                sync.listens(),
                commit == null ? sync.settlements() : List.of(),
                unused,
                policy));
        if (commit != null) out.emit(new QueueEvent.Prepared(commit, holder.id, sync.settlements()));
    }

    private void end(Holder holder, Policy policy) {
        out.emit(new Left(holder.id, policy));
        presences.remove(holder.id);
        unwritten.onEnded(holder);
        Request open = removeRequest(holder.id);
        if (open != null) refuseEnded(open.to);
    }

    /**
     * The open requests that can take messages, the longest unserved first. A single active consumer that has stopped listening stays
     * active while it holds messages: they may return, and must come before later ones.
     */
    private List<Request> candidates(boolean singleActiveConsumer) {
        Holder only = null;
        for (Holder holder : state.consumers())
            if (only == null
                    && (singleActiveConsumer
                            ? holder.listens || (!holder.held.isEmpty() && presence(holder).priority != Sync.ONLY_PULLS)
                            : holder.listens && holder.exclusive)) only = holder;
        List<Request> candidates = new ArrayList<>();
        for (Map<String, Request> requests : List.of(polls, urgent))
            for (Request request : requests.values())
                if (request.sync.room() > 0
                        && !unwritten.awaits(request.holder)
                        && request.sync.lastGrant() >= request.holder.grant
                        && (only == null || only == request.holder || request.sync.onlyPulls()))
                    candidates.add(request);
        candidates.sort(Comparator.comparingLong(request -> request.presence.lastTurn));
        if (hasPriorities && only == null) {
            int awaited = highestAwaitedPriority(candidates);
            candidates.removeIf(request -> request.holder.listens && request.sync.priority() < awaited);
            candidates.sort(Comparator.comparingInt((Request request) -> request.sync.priority())
                    .reversed());
        }
        return candidates;
    }

    /** Of the consumers that have room, and whose next request is on its way. One that has missed a tick is not waited for. */
    private int highestAwaitedPriority(List<Request> candidates) {
        Set<Holder> present = candidates.stream().map(Request::holder).collect(Collectors.toSet());
        int highest = Integer.MIN_VALUE;
        for (Holder holder : state.consumers()) {
            Presence presence = presence(holder);
            if (holder.listens && presence.room > 0 && presence.silentTicks <= 1 && !present.contains(holder))
                highest = Math.max(highest, presence.priority);
        }
        return highest;
    }

    /** A view of the first candidates. */
    private static List<Request> ofHighestPriority(List<Request> candidates) {
        int count = 1;
        while (count < candidates.size()
                && candidates.get(count).sync.priority()
                        == candidates.get(0).sync.priority()) count++;
        return candidates.subList(0, count);
    }

    /**
     * Deals the messages as cards are dealt, but gives each consumer its share in one piece. Removes the candidates that had a
     * share, and returns the number of granted messages. It is below the shares if consumers have skipped the ready messages.
     */
    private int grant(List<Request> candidates, int messages) {
        int[] shares = new int[candidates.size()];
        int left = messages;
        for (int before = -1; left > 0 && left != before; ) {
            before = left;
            int each = Math.max(1, left / Math.max(1, shares.length));
            for (int index = 0; index < shares.length && left > 0; index++) {
                int room = Math.min(Sync.GRANT_MAX, candidates.get(index).sync.room()) - shares[index];
                int more = Math.min(left, Math.min(each, room));
                shares[index] += more;
                left -= more;
            }
        }
        int served = 0;
        long granted = 0;
        for (; served < shares.length && shares[served] > 0; served++) {
            Request request = candidates.get(served);
            List<Span> offsets = state.backlog().peek(shares[served], request.presence.skipped);
            if (offsets.isEmpty()) continue;
            long count = offsets.stream().mapToLong(Span::count).sum();
            granted += count;
            request.presence.room -= count;
            unwritten.onGrant(request.holder, request.sync, offsets);
            out.emit(new Granted(request.holder.id, offsets));
            request.presence.lastTurn = ++turns;
            if (polls.remove(request.holder.id) != null) urgent.put(request.holder.id, request);
        }
        candidates.subList(0, served).clear();
        return (int) granted;
    }

    private void answer(Request request) {
        List<Offer> offers = new ArrayList<>();
        if (request.sync.lastGrant() < request.holder.grant)
            Span.forEach(request.holder.lastGranted, offset -> {
                if (request.holder.held.contains(offset))
                    Offer.append(offers, offset, state.backlog().mark(offset));
            });
        out.answer(
                request.to,
                new KeeperReply.Synced(
                        request.holder.grant,
                        offers,
                        limits.leaseMillis(),
                        state.backlog().readyCount(),
                        state.reserved().takeovers(),
                        state.leaderEpoch()));
    }

    private void refuseEnded(Consumer<KeeperReply> to) {
        out.refuse(
                to,
                ErrorCode.UNKNOWN_MEMBER_ID,
                "the queue has ended this consumer and requeued its messages, because the consumer's node was cut off or the "
                        + "queue's log has lost records; subscribe again");
    }

    private boolean hasListener(Predicate<Holder> condition) {
        return state.consumers().stream().anyMatch(holder -> holder.listens && condition.test(holder));
    }

    private @Nullable Request removeRequest(String consumer) {
        Request request = urgent.remove(consumer);
        return request != null ? request : polls.remove(consumer);
    }

    private Presence presence(Holder holder) {
        return presences.computeIfAbsent(holder.id, first -> new Presence());
    }
}
