package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.shard.SessionSnapshot;
import akkord.protocol.door.mqtt.shard.ShardQueries;
import akkord.protocol.door.mqtt.state.LastChanges;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.SessionCopy;
import akkord.protocol.door.mqtt.state.SessionRecords;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.common.InFlightBytes;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that this node works with. It reads the new records of all shards, applies those of watched client ids, and keeps nothing
 * of the others. Any thread.
 */
public final class SessionWatches {

    /** Called on the reading thread. Must not block. */
    interface Observer {
        void changed(int shard, Owners owners);

        /** Gets every new presence of the cluster. */
        void presence(String clientId, MqttPresence presence, boolean isWatched);

        boolean wantsWatchedPresences();
    }

    private record Listener(SessionWatch watch, Consumer<Owners> onOwners) {}

    /** Further look-ups in a shard wait at this node, where they cannot time out. */
    private static final int LOOKUPS_MAX = 16;

    private final class Tail {
        final Map<String, SessionWatch> watches = new HashMap<>();
        final InFlightBytes lookups = new InFlightBytes(LOOKUPS_MAX, Integer.MAX_VALUE);
        final LastChanges changes = new LastChanges();
        final SessionRecords records;
        long nextOffset;

        Tail(int shard) {
            records = new SessionRecords(shard, expirySecondsMax);
        }
    }

    private final ShardQueries queries;
    private final Observer observer;
    private final long expirySecondsMax;
    private final Executor executor;
    private final Map<Integer, Tail> tails = new HashMap<>();
    private final Map<Long, Listener> listeners = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final CompletableFuture<TopicFollower> follower = new CompletableFuture<>();

    SessionWatches(ShardQueries queries, Observer observer, long expirySecondsMax, Executor executor) {
        this.queries = queries;
        this.observer = observer;
        this.expirySecondsMax = expirySecondsMax;
        this.executor = EventLoops.ofDoorOr(executor);
    }

    /** Call {@link #release} once for each call, also after a failure. */
    public synchronized SessionWatch acquire(String clientId) {
        int shard = Shards.of(clientId);
        Tail tail = tail(shard);
        SessionWatch watch = tail.watches.get(clientId);
        if (watch == null || watch.loaded.isCompletedExceptionally()) {
            tail.records.loaded();
            watch = new SessionWatch(shard, clientId, new SessionCopy(tail.records));
            tail.watches.put(clientId, watch);
            lookUp(tail, watch);
        }
        watch.users++;
        return watch;
    }

    public synchronized void release(SessionWatch watch) {
        if (--watch.users == 0 && tail(watch.shard).watches.remove(watch.owners.clientId(), watch))
            bytes.addAndGet(-watch.owners.weight());
    }

    /** {@code onOwners} gets every change of the client id from the token's claim on. It must not block. */
    public synchronized void listen(SessionWatch watch, long token, Consumer<Owners> onOwners) {
        listeners.put(token, new Listener(watch, onOwners));
        if (!isCurrent(watch)) onOwners.accept(watch.owners);
    }

    /** Completes when this node has read all records of sessions that are committed now. */
    public CompletionStage<Void> sync() {
        return follower.thenCompose(TopicFollower::sync);
    }

    /** Begins a query of all shards, whose holders must have read as much as this node. */
    public synchronized ReadMqttShardsRequest.Builder allShards() {
        ReadMqttShardsRequest.Builder request = ReadMqttShardsRequest.newBuilder();
        for (int shard : Shards.SPREAD) request.putShards(shard, tail(shard).nextOffset);
        return request;
    }

    void start(SharedReader reader) {
        follower.complete(reader.tail(MqttTopics.STATE, Shards.SPREAD::contains, new TopicFollower.Listener() {
            @Override
            public void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
                begin(partition.partition(), offset);
            }

            @Override
            public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
                SessionWatches.this.read(partition.partition(), records, nextOffset);
            }

            @Override
            public void truncated(TopicIdPartition partition, long offset) {
                forget(partition.partition());
                begin(partition.partition(), offset);
            }

            @Override
            public void deleted(TopicId topic) {
                Shards.SPREAD.forEach(SessionWatches.this::forget);
            }
        }));
    }

    void close() {
        follower.thenAccept(TopicFollower::close);
    }

    void stopListening(long token) {
        listeners.remove(token);
    }

    boolean isOpenHere(long token) {
        return listeners.containsKey(token);
    }

    /** No record is applied meanwhile. Otherwise a connection could take over the session and end, and seem an abandoned claim. */
    synchronized Reaper.@Nullable Task review(SessionWatch watch, Reaper reaper) {
        return reaper.review(watch.owners, System.currentTimeMillis());
    }

    synchronized boolean isEmpty() {
        return tails.values().stream().allMatch(tail -> tail.watches.isEmpty());
    }

    /** Returns the client id's watch, without becoming one of its users. */
    synchronized @Nullable SessionWatch find(String clientId) {
        return tail(Shards.of(clientId)).watches.get(clientId);
    }

    /** Returns a watch's equal copy of the owners if there is one, so that the shard's holder keeps no second copy. */
    synchronized Owners shared(Owners owners) {
        SessionWatch watch = find(owners.clientId());
        return watch == null ? owners : watch.copy.share(owners);
    }

    /** An estimate of the heap. */
    long bytes() {
        return bytes.get();
    }

    private synchronized void read(int shard, List<LogRecord> records, long nextOffset) {
        Tail tail = tail(shard);
        tail.nextOffset = nextOffset;
        for (LogRecord record : records) {
            tail.records.reached(record.offset());
            StateKey key = StateKey.parse(record.keyText()).orElse(null);
            tail.changes.add(record.offset(), key == null ? null : key.name());
            if (key != null && key.isOfSession()) apply(tail, key, record);
        }
    }

    /** The shard's partition was deleted or has lost records. The connections see their sessions vanish, and end. */
    private synchronized void forget(int shard) {
        Tail tail = tail(shard);
        for (SessionWatch watch : tail.watches.values()) set(watch, new Owners(watch.owners.clientId(), List.of()));
        tail.watches.clear();
        for (Listener each : listeners.values())
            if (!isCurrent(each.watch())) each.onOwners().accept(each.watch().owners);
        tails.remove(shard);
    }

    private synchronized void begin(int shard, long offset) {
        // A watch from before this moment may have missed records.
        if (offset > 0) forget(shard);
        tail(shard).nextOffset = offset;
        tail(shard).records.reached(offset - 1);
    }

    private Tail tail(int shard) {
        return tails.computeIfAbsent(shard, Tail::new);
    }

    private synchronized boolean isCurrent(SessionWatch watch) {
        return watch.equals(tail(watch.shard).watches.get(watch.owners.clientId()));
    }

    private void lookUp(Tail tail, SessionWatch watch) {
        String clientId = watch.owners.clientId();
        long offset = tail.changes.endOf(clientId, tail.nextOffset);
        tail.lookups
                .take(1)
                .thenComposeAsync(
                        turn -> {
                            requireCurrent(watch);
                            return queries.session(watch.shard, offset, clientId);
                        },
                        executor)
                .thenAccept(snapshot -> load(watch, snapshot))
                .whenComplete((done, failure) -> {
                    tail.lookups.giveBack(1);
                    if (failure == null) watch.completeLoad();
                    else watch.loaded.completeExceptionally(failure);
                });
    }

    private void requireCurrent(SessionWatch watch) {
        if (!isCurrent(watch))
            throw Status.UNAVAILABLE
                    .withDescription("the partition of the session was deleted or has lost records")
                    .asRuntimeException();
    }

    private synchronized void load(SessionWatch watch, SessionSnapshot snapshot) {
        requireCurrent(watch);
        set(watch, watch.copy.load(snapshot.owners(), snapshot.nextOffset()));
    }

    private void apply(Tail tail, StateKey key, LogRecord record) {
        SessionWatch watch = tail.watches.get(key.name());
        Owners after = watch == null ? null : watch.copy.apply(record.offset(), StateChange.of(key, record));
        if (watch != null && after != null) {
            Owners before = watch.owners;
            set(watch, after);
            for (Owner owner : before.all()) if (after.of(owner.token()) == null) tell(watch, owner);
            for (Owner owner : after.all()) tell(watch, owner);
            observer.changed(watch.shard, after);
        }
        if (key.kind() != StateKey.Kind.PRESENCE || record.value() == null) return;
        if (after != null && !observer.wantsWatchedPresences()) return;
        try {
            observer.presence(key.name(), MqttPresence.parseFrom(record.value()), after != null);
        } catch (InvalidProtocolBufferException foreign) {
            // No node has written the record, and every node ignores it.
        }
    }

    private void set(SessionWatch watch, Owners owners) {
        bytes.addAndGet(owners.weight() - watch.owners.weight());
        watch.owners = owners;
    }

    private void tell(SessionWatch watch, Owner owner) {
        Listener listener = listeners.get(owner.token());
        if (listener != null && listener.watch().equals(watch))
            listener.onOwners().accept(watch.owners);
    }
}
