package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.Filter;
import akkord.protocol.door.mqtt.packet.ClientPacket.RetainHandling;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.session.Delivery.WithMessage;
import akkord.protocol.door.mqtt.session.Subscribing.SharedDelivery;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.PartitionLanes;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.fanout.core.SmallMaps;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A session's subscriptions, and the choice of its next message: retained messages first, then the log and the shared queues in turn. */
final class Subscriptions {

    /** Shared subscriptions, and those to plain topics, deliver at least once. */
    private static final int SHARED_QOS_MAX = 1;

    /** An estimate of the objects of one level of a filter. */
    private static final int LEVEL_BYTES = 100;

    /** After so many messages and searched topics the session lets the other connections of its thread run. */
    private static final int STEPS_PER_TURN = 1000;

    /** So many filters with a {@code +} share one {@link RetainedSearch}. */
    private static final int SHARED_SEARCH_MIN = 8;
    /** The same for other filters, which would each take a round trip. Fewer get their messages in the order of subscribing. */
    private static final int SHARED_LOOKUP_MIN = 64;
    /** Bounds the filters that are sent with each query of a search. */
    private static final int SHARED_SEARCH_CHARS_MAX = 64 << 10;

    /** How often a session with held-back retained messages looks whether their partitions have leaders. */
    private static final int LEADER_CHECK_MILLIS = 500;

    /** Only a search shows whether a partition still waits for another one, so repeated searches back off. */
    private static final int LEADER_CHECK_MILLIS_MAX = 8000;

    private enum LeaderCheck {
        NONE,
        SCHEDULED,
        DUE
    }

    private final SessionParts parts;
    private final Subscribing source;
    private @Nullable SubscriptionCheckpoints checkpoints;
    private Map<String, Subscription> byFilter = Map.of();

    /** The subscriptions whose retained messages are due and that no search has yet, in the order of subscribing. */
    private Map<String, Subscription> retainedDue = Map.of();

    /** The filters that wait for their {@link StartSearch}. Until it ends, nothing is polled and checkpoints leave them out. */
    private Set<String> starting = Set.of();

    private @Nullable RetainedSearch search;
    private @Nullable RetainedCheck check;

    /** A polled message that waits until the held-back retained messages are sent, or an older value is acknowledged. */
    private @Nullable Match deferred;

    /** The position when the search began. Nothing is polled until it ends. */
    private Map<TopicIdPartition, EpochOffset> searchPosition = Map.of();

    private int steps;

    /** Messages of QoS 0 below these offsets were published while the client was offline, and are left out unless they are retained. */
    private Map<TopicIdPartition, EpochOffset> offlineUntil = Map.of();

    private long bytes;
    /** The syncs and pages of retained messages that the session waits for. */
    private int retainedSyncs;

    /** Whether the last checkpoint has a search that was not finished. */
    private boolean hasStoredRetainedDue;

    private int storedPositionHash;
    private int leaderCheckMillis = LEADER_CHECK_MILLIS;
    private boolean isSharedTurn;
    private LeaderCheck leaderCheck = LeaderCheck.NONE;

    /** The partitions with held-back messages that may have had no leader at the last look. */
    private Set<TopicIdPartition> awaitedLeaders = Set.of();

    Subscriptions(SessionParts parts) {
        this.parts = parts;
        source = parts.subscribing();
    }

    /** Takes over the state of an earlier connection. Nothing is read before {@link #start}. */
    void restore(MqttSession stored) {
        for (Subscription subscription : SubscriptionCheckpoints.restore(stored)) {
            if (TopicFilters.isLog(subscription.filter)) {
                // An earlier version took the filter for an ordinary one, and has stored no position.
                if (subscription.start.isEmpty()) continue;
                source.resumeLog(subscription.filter, subscription.start);
            }
            // A member that may not receive the messages would keep them from the other members.
            if (!subscription.isShared() || source.refusal(subscription.filter) == null) put(subscription);
        }
        List<String> plain = new ArrayList<>(byFilter.size());
        for (String filter : byFilter.keySet())
            if (!TopicFilters.isShared(filter) && !TopicFilters.isLog(filter)) plain.add(filter);
        if (plain.isEmpty()) return;
        source.resume(Offsets.of(stored.getPositionList()), plain);
        offlineUntil = source.heads();
    }

    void start() {
        for (Subscription subscription : byFilter.values())
            if (subscription.isShared()) source.add(subscription.filter);
        syncRetained(() -> {});
    }

    void store(MqttSession.Builder stored) {
        Map<TopicIdPartition, EpochOffset> position = byFilter.isEmpty() ? Map.of() : position();
        storedPositionHash = position.hashCode();
        hasStoredRetainedDue = hasRetainedDue();
        offlineUntil = beyond(offlineUntil, position);
        // The subscriptions of one SUBSCRIBE keep sharing their start.
        IdentityHashMap<Map<TopicIdPartition, EpochOffset>, Map<TopicIdPartition, EpochOffset>> left =
                new IdentityHashMap<>(1);
        for (Subscription each : byFilter.values())
            if (TopicFilters.isLog(each.filter)) each.start = source.logPosition(each.filter);
            else if (!each.isShared()) each.start = left.computeIfAbsent(each.start, start -> beyond(start, position));
        if (checkpoints == null) checkpoints = new SubscriptionCheckpoints();
        checkpoints.store(
                starting.isEmpty() ? byFilter : Maps.filterKeys(byFilter, filter -> !starting.contains(filter)),
                stored);
        if (!checkpoints.hasWhole()) checkpoints = null;
        if (parts.outbox().isPersistent()) stored.addAllPosition(Offsets.stored(position));
    }

    void describe(ClientReport report) {
        for (Subscription each : byFilter.values())
            report.consumer(ClientReport.ConsumerState.of(ClientReport.Origin.subscription(each.filter), each.qos > 0));
    }

    /** The next checkpoint builds on no earlier one. */
    void storeAllNext() {
        if (checkpoints != null) checkpoints.forgetWhole();
    }

    /** Whether the position differs from the last checkpoint's. A rare wrong answer only delays a checkpoint. */
    boolean hasMoved() {
        return !byFilter.isEmpty() && position().hashCode() != storedPositionHash;
    }

    /** An estimate of the heap of the subscriptions, and of the retained messages that wait for the client. */
    long heapBytes() {
        return bytes
                + (search == null ? 0 : search.bytes())
                + (check == null ? 0 : check.bytes())
                + (deferred == null ? 0 : deferred.record().record().heapBytes());
    }

    /**
     * Call once the heads are synced. The filters are added before the retained messages are synced, so the subscriber gets the newest
     * message of each topic from one of the two. SUBACK waits for that sync, so that its checkpoint shows which retained messages are
     * older than the subscription.
     *
     * @param done runs when SUBACK is in the outbox, perhaps inside this call
     */
    void subscribe(ClientPacket.Subscribe packet, Runnable done) {
        List<Subscription> added = new ArrayList<>();
        List<Subscription> repeated = new ArrayList<>();
        List<ReasonCode> codes = new ArrayList<>();
        Reason firstRefusal = null;
        boolean hasChanged = hasRetainedDue();
        for (Filter filter : packet.filters()) {
            Reason refusal = refusal(filter.text());
            if (refusal == null) {
                Subscription replaced = byFilter.get(filter.text());
                Subscription subscription = add(filter, packet.identifier());
                (replaced == null ? added : repeated).add(subscription);
                hasChanged |= replaced == null || !replaced.hasOptionsOf(subscription) || !replaced.heldBack.isEmpty();
                codes.add(ReasonCode.granted(subscription.qos));
            } else codes.add(refusal.code());
            if (firstRefusal == null) firstRefusal = refusal;
        }
        // The filters are in place, so they match every record from these heads on.
        Map<TopicIdPartition, EpochOffset> heads = source.heads();
        Map<TopicIdPartition, EpochOffset> unread = beyond(heads, position());
        for (Subscription each : added)
            Objects.requireNonNull(byFilter.get(each.filter)).start = each.isShared() ? heads : unread;
        for (Subscription each : repeated) if (each.retainedAfter != null) each.repeatedAt = unread;
        if (firstRefusal != null) parts.link().log(firstRefusal);
        ServerPacket ack =
                new ServerPacket.SubAck(packet.packetId(), codes, firstRefusal == null ? "" : firstRefusal.text());
        boolean isChange = hasChanged;
        findStart(added, () -> finishSubscribe(packet, ack, isChange, done));
    }

    private void findStart(List<Subscription> added, Runnable done) {
        List<String> filters = new ArrayList<>(added.size());
        for (Subscription each : added)
            if (!each.isShared() && !TopicFilters.isLog(each.filter)) filters.add(each.filter);
        if (filters.isEmpty()) {
            done.run();
            return;
        }
        starting = new HashSet<>(filters);
        StartSearch next = new StartSearch(parts, start -> {
            starting = Set.of();
            Map<TopicIdPartition, EpochOffset> unread = beyond(start, position());
            // The node may not have read the last retained messages before the end of an epoch.
            Map<TopicIdPartition, EpochOffset> offline = endsOfEpochs(unread);
            for (String filter : filters) {
                Subscription subscription = Objects.requireNonNull(byFilter.get(filter));
                subscription.start = unread;
                if (subscription.retainedAfter != null) subscription.heldBack = offline;
            }
            if (!offline.isEmpty()) awaitLeaders(offline.keySet());
            done.run();
            parts.advance().run();
        });
        next.begin(filters);
    }

    private static Map<TopicIdPartition, EpochOffset> endsOfEpochs(Map<TopicIdPartition, EpochOffset> offsets) {
        return offsets.isEmpty() ? Map.of() : Map.copyOf(Maps.filterValues(offsets, EpochOffset::isEndOfEpoch));
    }

    private void finishSubscribe(ClientPacket.Subscribe packet, ServerPacket ack, boolean hasChanged, Runnable done) {
        skipEmptySearches(packet.filters());
        boolean hasShared = hasShared(packet.filters());
        syncRetained(() -> beginSearch(() -> {
            // The node that fills a shared subscription's queue learns of its members from their checkpoints.
            if (hasShared) parts.outbox().sendWhenStored(ack);
            else if (hasChanged || hasRetainedDue() || hasStoredRetainedDue) acknowledge(ack);
            // The subscriptions are stored, or an earlier SUBACK waits for their checkpoint and holds back this one.
            else parts.outbox().send(ack);
            done.run();
        }));
    }

    private static boolean hasShared(List<Filter> filters) {
        for (Filter filter : filters) if (TopicFilters.isShared(filter.text())) return true;
        return false;
    }

    /** Call once the starts are set: a message that is retained from now on then comes from the log. */
    private void skipEmptySearches(List<Filter> filters) {
        List<String> due = new ArrayList<>(filters.size());
        for (Filter filter : filters) if (retainedDue.containsKey(filter.text())) due.add(filter.text());
        if (due.isEmpty()) return;
        for (String filter : source.withoutRetained(due)) {
            Objects.requireNonNull(byFilter.get(filter)).retainedAfter = null;
            retainedDue = SmallMaps.without(retainedDue, filter);
        }
    }

    void unsubscribe(ClientPacket.Unsubscribe packet) {
        List<ReasonCode> codes = new ArrayList<>();
        for (String filter : packet.filters()) {
            Subscription removed = byFilter.get(filter);
            byFilter = SmallMaps.without(byFilter, filter);
            codes.add(removed == null ? ReasonCode.NO_SUBSCRIPTION_EXISTED : ReasonCode.SUCCESS);
            if (removed == null) continue;
            removed.retainedAfter = null;
            retainedDue = SmallMaps.without(retainedDue, filter);
            bytes -= weight(filter);
            source.remove(filter);
        }
        acknowledge(new ServerPacket.UnsubAck(packet.packetId(), codes));
    }

    /** Null if there is no message now. A message from the log that must wait is offered again at the next call. */
    @Nullable
    WithMessage next(Predicate<WithMessage> mustWait) {
        if (leaderCheck == LeaderCheck.DUE) {
            leaderCheck = LeaderCheck.NONE;
            releaseHeldBack();
        }
        if (retainedSyncs > 0 || !starting.isEmpty() || steps >= STEPS_PER_TURN) return null;
        WithMessage next = nextRetained();
        if (search == null) searchPosition = Map.of();
        if (next != null || hasRetainedDue()) return next;
        // Held-back messages precede the newer values that have waited for the same leader.
        if (!awaitedLeaders.isEmpty() && !awaitedLeaders.stream().allMatch(source::isLeaderless)) {
            awaitedLeaders = Set.copyOf(Sets.filter(awaitedLeaders, source::isLeaderless));
            releaseHeldBack();
            return next(mustWait);
        }
        isSharedTurn = !isSharedTurn;
        next = isSharedTurn ? nextShared() : nextLogged(mustWait);
        if (next != null) return next;
        return isSharedTurn ? nextLogged(mustWait) : nextShared();
    }

    /** Counts a step of work. False if the turn is over; the session then continues after the thread's other tasks. */
    private boolean takeStep() {
        if (steps >= STEPS_PER_TURN) return false;
        if (++steps < STEPS_PER_TURN) return true;
        parts.link().after(0, () -> {
            steps = 0;
            parts.advance().run();
        });
        return false;
    }

    private boolean hasRetainedDue() {
        return search != null || !retainedDue.isEmpty();
    }

    private RetainedSearch nextSearch() {
        Subscription first = retainedDue.values().iterator().next();
        boolean isWide = first.filter.contains("+");
        List<Subscription> alike = new ArrayList<>();
        int chars = 0;
        for (Subscription each : retainedDue.values()) {
            if (each.filter.contains("+") != isWide) continue;
            alike.add(each);
            chars += each.filter.length();
            if (chars >= SHARED_SEARCH_CHARS_MAX) break;
        }
        List<Subscription> all =
                alike.size() >= (isWide ? SHARED_SEARCH_MIN : SHARED_LOOKUP_MIN) ? alike : List.of(first);
        for (Subscription each : all) retainedDue = SmallMaps.without(retainedDue, each.filter);
        searchPosition = position();
        return new RetainedSearch(all);
    }

    /** Reads the first page before SUBACK, so that a few retained messages follow it at once, and an empty search need not be stored. */
    private void beginSearch(Runnable done) {
        if (search != null || retainedDue.isEmpty()) done.run();
        else {
            RetainedSearch own = nextSearch();
            search = own;
            readPage(own, () -> {
                if (own.finishIfEmpty()) search = null;
                done.run();
            });
        }
    }

    private void readPage(RetainedSearch own, Runnable done) {
        retainedSyncs++;
        source.searchRetained(own.filters(), own.after(), page -> {
            retainedSyncs--;
            own.accept(page);
            if (page.getUnreachedCount() > 0) {
                Map<TopicIdPartition, EpochOffset> unreached = Offsets.of(page.getUnreachedList());
                own.holdBack(unreached, searchPosition);
                // A blocked partition may have newer values, which the session has already got from the log.
                if (!unreached.keySet().stream().allMatch(source::isLeaderless)) own.undoRelease();
                awaitLeaders(Sets.filter(unreached.keySet(), source::isLeaderless));
            }
            done.run();
            parts.advance().run();
            own.dropLargePage();
        });
    }

    private void awaitLeaders(Set<TopicIdPartition> partitions) {
        awaitedLeaders = Set.copyOf(Sets.union(awaitedLeaders, partitions));
        checkLeadersLater();
    }

    private void checkLeadersLater() {
        if (leaderCheck != LeaderCheck.NONE) return;
        leaderCheck = LeaderCheck.SCHEDULED;
        parts.link().after(leaderCheckMillis, () -> {
            leaderCheck = LeaderCheck.DUE;
            parts.advance().run();
        });
    }

    private void releaseHeldBack() {
        for (Subscription each : byFilter.values()) {
            if (search == null && each.release(source::isLeaderless))
                retainedDue = SmallMaps.with(retainedDue, each.filter, each);
            if (!each.heldBack.isEmpty()) checkLeadersLater();
        }
        leaderCheckMillis =
                hasRetainedDue() ? Math.min(2 * leaderCheckMillis, LEADER_CHECK_MILLIS_MAX) : LEADER_CHECK_MILLIS;
        syncRetained(() -> {});
    }

    /** The source's position, before a record that waits. */
    private Map<TopicIdPartition, EpochOffset> position() {
        Match held = held();
        if (held == null) return source.position();
        return PartitionLanes.with(
                source.position(), held.record().partition(), held.record().position());
    }

    /** The record that was polled, and waits for its check or is deferred. */
    private @Nullable Match held() {
        return deferred != null || check == null ? deferred : check.held();
    }

    private @Nullable WithMessage nextRetained() {
        while (hasRetainedDue() && takeStep()) {
            if (search == null) search = nextSearch();
            if (search.needsPage()) {
                readPage(search, () -> {});
                return null;
            }
            RetainedSearch.Found found = search.step();
            if (search.isDone()) {
                search = null;
                if (parts.outbox().isPersistent()) parts.outbox().checkpointSoon();
            }
            if (found == null) continue;
            Subscription subscription = found.subscription();
            RetainedMessage next = found.retained();
            Message message = next.message();
            Origin origin = next.origin();
            if (!subscription.isDueNow(origin)) continue;
            Delivery.Retained retained = new Delivery.Retained(
                    message.topic(), origin == null ? Delivery.Retained.NO_ORIGIN : origin.offset());
            boolean comesFromLog = origin != null && isUnread(origin, subscription);
            if (comesFromLog || (subscription.noLocal && isOwn(message))) continue;
            int qos = Math.min(subscription.qos, message.qos());
            if (isWanted(message, null))
                return new WithMessage(new Delivery(qos, true, subscription.identifiers, retained), message);
        }
        return null;
    }

    /** Such a message comes in its order. If it were sent now, the older messages of its topic would follow it. */
    private boolean isUnread(Origin origin, Subscription subscription) {
        return searchPosition.containsKey(PartitionLanes.partition(origin.partition()))
                && !origin.isBelow(searchPosition)
                && !origin.isBelow(subscription.start)
                && !source.isDeleted(origin)
                && !source.isLost(origin);
    }

    private @Nullable WithMessage nextLogged(Predicate<WithMessage> mustWait) {
        while ((check == null || !check.isWaiting()) && takeStep()) {
            Match held = held();
            Match match = held != null ? held : source.poll();
            if (match == null) break;
            SharedRecord record = match.record();
            Message message = record.decoded(Message.class, Subscriptions::message);
            deferred = followsHeldBack(match, message) ? match : null;
            if (deferred != null) break;
            Delivery delivery = delivery(match, message);
            if (delivery == null || !isWanted(message, record.topic())) continue;
            WithMessage next = new WithMessage(delivery, message);
            if (!mustWait.test(next)) return next;
            deferred = match;
            break;
        }
        return null;
    }

    /** Whether an older retained value could follow the message. A retained message replaces that value, so it need not wait. */
    private boolean followsHeldBack(Match match, Message message) {
        if (leaderCheck == LeaderCheck.NONE || message.retain()) return false;
        for (String filter : match.filters()) {
            Subscription subscription = byFilter.get(filter);
            if (subscription == null) continue;
            for (TopicIdPartition lane : subscription.heldBack.keySet())
                if (source.waitsFor(message.topic(), lane)) return true;
        }
        return false;
    }

    /** One delivery for all matching subscriptions, with their highest QoS. Null if none of them wants the message, or it waits for its check. */
    private @Nullable Delivery delivery(Match match, Message message) {
        SharedRecord record = match.record();
        int qos = -1;
        boolean retain = false;
        boolean isAskedAgain = false;
        List<Integer> identifiers = List.of();
        for (String filter : match.filters()) {
            Subscription subscription = byFilter.get(filter);
            if (subscription == null || isBelow(record, subscription.start)) continue;
            if (subscription.noLocal && isOwn(message)) continue;
            qos = Math.max(qos, Math.min(subscription.qos, message.qos()));
            retain |= message.retain() && subscription.retainAsPublished;
            isAskedAgain |= isBelow(record, subscription.repeatedAt);
            if (subscription.identifiers.isEmpty()) continue;
            if (identifiers.isEmpty()) identifiers = new ArrayList<>(1);
            identifiers.addAll(subscription.identifiers);
        }
        boolean wasMissed = qos == 0 && isBelow(record, offlineUntil);
        boolean needsCheck = qos >= 0
                && message.retain()
                && (wasMissed || isAskedAgain || PartitionLanes.isTransactional(record.partition()));
        if (needsCheck || (check != null && check.held() != null)) {
            if (check == null) check = new RetainedCheck(parts);
            RetainedCheck.Verdict verdict = check.verdict(match, message);
            if (verdict == null
                    || verdict == RetainedCheck.Verdict.LATE
                    || (isAskedAgain && verdict == RetainedCheck.Verdict.REPLACED_BY_LOST)
                    || (wasMissed && verdict == RetainedCheck.Verdict.REPLACED)) return null;
            retain |= isAskedAgain && verdict == RetainedCheck.Verdict.CURRENT;
        }
        if (qos < 0 || (wasMissed && !message.retain())) return null;
        return new Delivery(qos, retain, identifiers, new Delivery.Logged(record.partition(), record.position()));
    }

    private @Nullable WithMessage nextShared() {
        for (SharedDelivery next = source.pollShared(); next != null; next = source.pollShared()) {
            Subscription subscription = byFilter.get(next.filter());
            Message message = next.message();
            if (message.hasExpired(parts.link().nowMillis())) next.acknowledge().run();
            else if (subscription != null) {
                int qos = Math.min(subscription.qos, message.qos());
                boolean retain = next.isRetained() || (subscription.retainAsPublished && message.retain());
                return new WithMessage(
                        new Delivery(qos, retain, subscription.identifiers, new Delivery.Shared(next.acknowledge())),
                        message);
            }
            if (!takeStep()) break;
        }
        return null;
    }

    private @Nullable Reason refusal(String filter) {
        SessionSettings settings = parts.settings();
        String problem = TopicFilters.problem(filter, settings.packets().topicLevelsMax())
                .orElse(null);
        if (problem != null) return new Reason(ReasonCode.TOPIC_FILTER_INVALID, problem);
        boolean isFull = byFilter.size() >= settings.subscriptionsMax()
                || bytes + weight(filter) > settings.subscriptionsBytesMax();
        if (isFull && !byFilter.containsKey(filter))
            return new Reason(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the session has too many or too long topic filters (akkord.mqtt.subscriptions-max, subscriptions-size-max)");
        Reason refusal = source.refusal(filter);
        return refusal != null || byFilter.containsKey(filter)
                ? refusal
                : source.refusalToGrow(parts.outbox().isPersistent(), bytes);
    }

    /** A subscription that replaces one of the same filter keeps its start, so that no message is lost (3.8.4). */
    private Subscription add(Filter filter, int identifier) {
        Subscription replaced = byFilter.get(filter.text());
        boolean hasOwnSource = TopicFilters.isShared(filter.text()) || TopicFilters.isLog(filter.text());
        Subscription subscription = new Subscription(MqttStoredSubscription.newBuilder()
                .setFilter(replaced == null ? filter.text() : replaced.filter)
                .setQos(hasOwnSource ? Math.min(filter.qos(), SHARED_QOS_MAX) : filter.qos())
                .setNoLocal(filter.noLocal())
                .setRetainAsPublished(filter.retainAsPublished())
                .setIdentifier(identifier)
                .build());
        if (replaced != null) {
            subscription.start = replaced.start;
            subscription.heldBack = endsOfEpochs(replaced.heldBack);
        }
        boolean wantsRetained = filter.retainHandling() == RetainHandling.ALWAYS
                || (filter.retainHandling() == RetainHandling.IF_NEW && replaced == null);
        if (wantsRetained && !hasOwnSource) subscription.retainedAfter = "";
        else if (replaced != null) {
            subscription.retainedAfter = replaced.retainedAfter;
            subscription.heldBack = replaced.heldBack;
            subscription.released = replaced.released;
        }
        put(subscription);
        if (replaced == null) source.add(filter.text());
        if (wantsRetained && TopicFilters.isSystem(filter.text())) source.sendCounters(filter.text());
        return subscription;
    }

    private void put(Subscription subscription) {
        Subscription replaced = byFilter.get(subscription.filter);
        byFilter = SmallMaps.with(byFilter, subscription.filter, subscription);
        if (replaced == null) bytes += weight(subscription.filter);
        else replaced.retainedAfter = null;
        if (!subscription.heldBack.isEmpty()) awaitLeaders(subscription.heldBack.keySet());
        if (subscription.retainedAfter != null)
            retainedDue = SmallMaps.with(retainedDue, subscription.filter, subscription);
    }

    /** Runs {@code done} at once if no retained messages are due. */
    private void syncRetained(Runnable done) {
        if (retainedDue.isEmpty()) {
            done.run();
            return;
        }
        retainedSyncs++;
        source.syncRetained(() -> {
            retainedSyncs--;
            done.run();
            parts.advance().run();
        });
    }

    /** A session that ends with its connection stores its subscriptions only so that operators can list them. */
    private void acknowledge(ServerPacket ack) {
        parts.outbox().sendWhenSafe(ack);
        if (!parts.outbox().isPersistent()) parts.outbox().checkpointSoon();
    }

    private boolean isWanted(Message message, @Nullable String storedIn) {
        boolean hasExpired = message.properties().expiresAtMillis() != 0
                && message.hasExpired(parts.link().nowMillis());
        return !hasExpired && source.mayReceive(message, storedIn);
    }

    private boolean isOwn(Message message) {
        return message.publisher().equals(parts.clientId());
    }

    private static Message message(SharedRecord shared) {
        return MessageRecords.message(
                shared.name(), shared.record().valueOrEmpty(), shared.record().headers());
    }

    private static boolean isBelow(SharedRecord record, Map<TopicIdPartition, EpochOffset> offsets) {
        return !offsets.isEmpty()
                && PartitionLanes.offset(offsets, record.partition())
                        .hasPassed(record.offset(), record.record().leaderEpoch());
    }

    /** The offsets that the position has not reached. */
    private static Map<TopicIdPartition, EpochOffset> beyond(
            Map<TopicIdPartition, EpochOffset> offsets, Map<TopicIdPartition, EpochOffset> position) {
        if (offsets.isEmpty() || offsets.equals(position)) return Map.of();
        Map<TopicIdPartition, EpochOffset> left = new HashMap<>(offsets);
        left.keySet().removeIf(lane -> PartitionLanes.hasReached(position, offsets, lane));
        return Map.copyOf(left.size() == offsets.size() ? offsets : left);
    }

    private static long weight(String filter) {
        return 3L * filter.length() + LEVEL_BYTES * (2L + TopicFilters.levelCount(filter));
    }
}
