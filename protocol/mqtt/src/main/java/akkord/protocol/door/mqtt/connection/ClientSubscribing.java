package akkord.protocol.door.mqtt.connection;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.session.Subscribing;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.memory.AssignmentMemory;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.queue.Queues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads one client's messages from the shared reader, the retained messages and the queues of shared subscriptions. */
final class ClientSubscribing implements Subscribing {

    /** An offset in a persistent session's checkpoints, which stay in the heap while its client is connected. */
    private static final long STORED_OFFSET_BYTES = 48;

    private final Broker broker;
    private final ClientAccess access;
    private final ConnectionLoop loop;
    private final int prefetch;
    private @Nullable Subscriber subscriber;
    private @Nullable Subscriber probing;
    private @Nullable Queues queues;
    private @Nullable SystemSubscriptions system;
    private @Nullable LogSubscriptions logs;
    private @Nullable AssignmentMemory positionMemory;
    private boolean isLogTurn;

    /** By shared filter, the next in turn first. */
    private Map<String, ShareMember> members = Map.of();

    private Map<TopicIdPartition, EpochOffset> logStarts = Map.of();
    private boolean isClosed;

    ClientSubscribing(Broker broker, ClientAccess access, ConnectionLoop loop, int prefetch) {
        this.broker = broker;
        this.access = access;
        this.loop = loop;
        this.prefetch = prefetch;
    }

    @Override
    public @Nullable Reason refusal(String filter) {
        if (TopicFilters.isLog(filter)) return logs().refusal(filter);
        Reason refusal = access.refusalToSubscribe(filter);
        return refusal == null && TopicFilters.isShared(filter)
                ? broker.shares().refusal(filter)
                : refusal;
    }

    @Override
    public @Nullable Reason refusalToGrow(boolean isPersistent, long bytes) {
        Refusal full = isPersistent && subscriber == null ? reservePosition() : null;
        if (full != null) return new Reason(ReasonCode.QUOTA_EXCEEDED, full.message());
        return broker.sessionLimit().refusalToGrow(isPersistent, bytes);
    }

    private @Nullable Refusal reservePosition() {
        int partitions = heads().size();
        if (partitions <= AssignmentMemory.INCLUDED_PARTITIONS || isClosed) return null;
        if (positionMemory == null) positionMemory = new AssignmentMemory(broker.memory(), STORED_OFFSET_BYTES);
        return positionMemory.resize(partitions);
    }

    @Override
    public boolean mayReceive(Message message, @Nullable String storedIn) {
        return access.mayReceive(message.topic(), storedIn);
    }

    @Override
    public void prepare(List<String> filters, Runnable done) {
        List<String> ofLogs = new ArrayList<>(0);
        for (String filter : filters) if (TopicFilters.isLog(filter)) ofLogs.add(filter);
        CompletionStage<Void> synced = broker.fanOut().sync();
        synced.runAfterBothAsync(
                ofLogs.isEmpty() ? synced : logs().prepare(ofLogs),
                () -> {
                    if (!isClosed) done.run();
                    if (logs != null) logs.closeUnused();
                },
                loop);
    }

    @Override
    public Probe probe(List<String> filters, Runnable onReady) {
        Subscriber own = broker.fanOut().subscribe(() -> loop.execute(onReady)).whenTooSlow(loop::endAsTooSlow);
        probing = own;
        filters.forEach(own::add);
        return new Probe() {
            @Override
            public void skipDue() {
                own.skipDue();
            }

            @Override
            public boolean hasReached(Map<TopicIdPartition, EpochOffset> goal) {
                return own.unreached(goal).isEmpty();
            }

            @Override
            public Map<TopicIdPartition, EpochOffset> close() {
                Map<TopicIdPartition, EpochOffset> last = own.position();
                own.close();
                probing = null;
                return last;
            }
        };
    }

    @Override
    public void findEnds(Consumer<Map<TopicIdPartition, EpochOffset>> done) {
        retrying(() -> {
            CompletableFuture<Map<TopicIdPartition, EpochOffset>> ends = broker.acknowledgedEnds();
            if (!ends.isDone() || ends.isCompletedExceptionally())
                return ends.thenAccept(found -> loop.execute(() -> done.accept(found)));
            done.accept(ends.join());
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public void resumeLog(String filter, Map<TopicIdPartition, EpochOffset> position) {
        logs().resume(filter, position);
    }

    @Override
    public Map<TopicIdPartition, EpochOffset> logPosition(String filter) {
        return logs().position(filter);
    }

    @Override
    public List<String> withoutRetained(List<String> filters) {
        return broker.retained().withoutMessages(filters);
    }

    @Override
    public void syncRetained(Runnable done) {
        retrying(() -> broker.fanOut()
                .logStarts(position())
                .thenAcceptBoth(
                        broker.retained().sync(),
                        (starts, synced) -> loop.execute(() -> {
                            logStarts = starts;
                            done.run();
                        })));
    }

    @Override
    public boolean isDeleted(Origin origin) {
        return origin.isBelow(logStarts);
    }

    @Override
    public boolean isLost(Origin origin) {
        return broker.fanOut().isLost(origin.partition(), origin.offset(), origin.leaderEpoch());
    }

    @Override
    public boolean isLeaderless(TopicIdPartition partition) {
        return broker.fanOut().isLeaderless(partition);
    }

    @Override
    public boolean waitsFor(String mqttTopic, TopicIdPartition partition) {
        String topic = broker.metadata().image().topicNames().get(partition.topic());
        return topic != null
                && broker.settings().orderedTopicsMax() > 0
                && !broker.settings().overtakesOfflinePartitions()
                && broker.state().routes().possibleTopicsOf(mqttTopic).contains(topic);
    }

    @Override
    public Map<TopicIdPartition, EpochOffset> heads() {
        return broker.fanOut().heads();
    }

    @Override
    public void resume(Map<TopicIdPartition, EpochOffset> position, List<String> filters) {
        Refusal full = reservePosition();
        if (full != null) throw new RefusedException(full);
        Map<TopicIdPartition, EpochOffset> existing = new HashMap<>(position);
        existing.keySet()
                .removeIf(partition ->
                        broker.metadata().image().topic(partition.topic()).isEmpty());
        subscriber = broker.fanOut().resume(existing, filters, loop::wake).whenTooSlow(loop::endAsTooSlow);
        for (String filter : filters) if (TopicFilters.isSystem(filter)) system().add(filter);
    }

    @Override
    public void add(String filter) {
        if (TopicFilters.isShared(filter)) join(filter);
        else if (TopicFilters.isLog(filter)) logs().add(filter);
        else {
            if (subscriber == null)
                subscriber = broker.fanOut().subscribe(loop::wake).whenTooSlow(loop::endAsTooSlow);
            subscriber.add(filter);
            if (TopicFilters.isSystem(filter)) system().add(filter);
        }
    }

    @Override
    public void remove(String filter) {
        ShareMember member = members.isEmpty() ? null : members.remove(filter);
        if (member != null) member.leave();
        if (subscriber != null) subscriber.remove(filter);
        if (system != null) system.remove(filter);
        if (logs != null) logs.remove(filter);
    }

    @Override
    public void sendCounters(String filter) {
        system().sendCounters(filter);
    }

    @Override
    public @Nullable Match poll() {
        Match match = subscriber == null ? null : subscriber.poll();
        if (match != null) loop.payloads().note(match.record());
        return match;
    }

    @Override
    public @Nullable SharedDelivery pollShared() {
        if (system != null)
            for (SharedDelivery next = system.poll(); next != null; next = system.poll())
                if (access.mayReceiveSystem(next.message().topic())) return next;
        if (logs == null) return pollMembers();
        isLogTurn = !isLogTurn;
        SharedDelivery first = isLogTurn ? logs.poll() : pollMembers();
        if (first != null) return first;
        return isLogTurn ? pollMembers() : logs.poll();
    }

    /** A member that has lost its right leaves, so that the other members get the message. */
    private @Nullable SharedDelivery pollMembers() {
        if (members.isEmpty()) return null;
        for (String filter : List.copyOf(members.keySet())) {
            ShareMember member = members.remove(filter);
            if (member == null) continue;
            SharedDelivery next = member.poll();
            if (next != null && !mayReceive(next.message(), null)) {
                member.abandon();
                continue;
            }
            members.put(filter, member);
            if (next != null) return next;
        }
        return null;
    }

    @Override
    public Map<TopicIdPartition, EpochOffset> position() {
        return subscriber == null ? heads() : subscriber.position();
    }

    @Override
    public void read(TopicIdPartition partition, EpochOffset offset, Consumer<@Nullable Message> done) {
        if (isClosed) return;
        String storedIn = broker.metadata().image().topicNames().get(partition.topic());
        broker.fanOut()
                .read(partition, offset)
                .whenCompleteAsync(
                        (record, failure) -> {
                            if (failure != null) loop.after(retryMillis(), () -> read(partition, offset, done));
                            else if (record == null || storedIn == null) done.accept(null);
                            else {
                                String topic = MessageRecords.topic(storedIn, record.keyOrEmpty());
                                Message message =
                                        MessageRecords.message(topic, record.valueOrEmpty(), record.headers());
                                done.accept(mayReceive(message, storedIn) ? message : null);
                            }
                        },
                        loop);
    }

    @Override
    public void searchRetained(List<String> filters, String afterKey, Consumer<MqttShardPage> done) {
        retrying(() -> broker.retained().search(filters, afterKey, loop, page -> loop.run(() -> done.accept(page))));
    }

    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        if (subscriber != null) subscriber.close();
        if (probing != null) probing.close();
        members.values().forEach(ShareMember::abandon);
        if (queues != null) queues.close();
        if (system != null) system.close();
        if (logs != null) logs.close();
        if (positionMemory != null) positionMemory.close();
    }

    private LogSubscriptions logs() {
        if (logs == null) logs = new LogSubscriptions(broker, access, loop);
        return logs;
    }

    private SystemSubscriptions system() {
        if (system == null) system = new SystemSubscriptions(broker.systemTopics(), loop);
        return system;
    }

    private void join(String filter) {
        if (queues == null) {
            queues = broker.services().ownClient().queues();
            members = new LinkedHashMap<>();
        }
        ShareMember member = new ShareMember(broker.metadata(), loop, queues, filter, prefetch, retryMillis());
        members.put(filter, member);
        member.join();
    }

    private long retryMillis() {
        return broker.settings().retryAfter().toMillis();
    }

    private void retrying(Supplier<CompletionStage<Void>> query) {
        if (isClosed) return;
        query.get().exceptionally(failure -> {
            loop.execute(() -> loop.after(retryMillis(), () -> retrying(query)));
            return null;
        });
    }
}
