package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.AccessRules;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's copy of the state topic, and its writes to it. A write takes effect when it is read back. Any thread. */
public final class StateStore {

    /** Called on the reading thread, after a batch of records is applied. Must not block. */
    interface Observer {
        void topicAppeared();

        void routesChanged();

        void changed(Owners before, Owners after);
    }

    private record Watcher(String clientId, Consumer<Owners> onOwners) {}

    private static final Logger LOG = LoggerFactory.getLogger(StateStore.class);
    private static final TopicPartition PARTITION = new TopicPartition(MqttTopics.STATE, 0);

    private final Writers writers;
    private final String defaultTopic;
    private final Map<Long, Watcher> watchers = new ConcurrentHashMap<>();
    private final Map<String, MqttNode> nodes = new ConcurrentHashMap<>();
    private final Map<String, MqttSharePosition> sharePositions = new ConcurrentHashMap<>();
    private final long expirySecondsMax;
    private volatile SessionTable sessions;
    private volatile Routes routes;
    private volatile AccessRules rules = AccessRules.NONE;
    private volatile @Nullable Map<TopicIdPartition, Long> retainedPosition;
    private volatile boolean isLoaded;
    private volatile @Nullable TopicFollower follower;

    StateStore(Writers writers, String defaultTopic, long expirySecondsMax) {
        this.expirySecondsMax = expirySecondsMax;
        sessions = new SessionTable(expirySecondsMax);
        this.writers = writers;
        this.defaultTopic = defaultTopic;
        routes = new Routes(defaultTopic, List.of());
    }

    public SessionTable sessions() {
        return sessions;
    }

    public Routes routes() {
        return routes;
    }

    public AccessRules rules() {
        return rules;
    }

    /** {@code onOwners} gets every change of the client id from the token's claim on. It must not block. */
    public void watch(long token, String clientId, Consumer<Owners> onOwners) {
        watchers.put(token, new Watcher(clientId, onOwners));
    }

    /** @param done runs on any thread */
    public void write(List<StateChange> changes, Consumer<Outcome> done) {
        List<LogRecord> records = new ArrayList<>(changes.size());
        for (StateChange change : changes)
            records.add(new LogRecord(ByteString.copyFromUtf8(change.key().text()), change.value(), List.of()));
        writers.write(PARTITION, records, new Lane(), done);
    }

    /** Completes when this node has applied the changes. Fails with UNAVAILABLE. */
    public CompletionStage<Void> update(List<StateChange> changes) {
        CompletableFuture<Outcome> written = new CompletableFuture<>();
        write(changes, written::complete);
        return written.thenCompose(outcome -> {
            if (outcome instanceof Outcome.Written) return sync();
            String why = outcome instanceof Outcome.Refused refused
                    ? refused.reason().text()
                    : ((Outcome.Unknown) outcome).why();
            throw Status.UNAVAILABLE
                    .withDescription("cannot write to " + MqttTopics.STATE + ": " + why)
                    .asRuntimeException();
        });
    }

    /** Completes when this node has applied all records that are committed now. */
    public CompletionStage<Void> sync() {
        return Objects.requireNonNull(follower, "the store is started").sync();
    }

    void start(SharedReader reader, Observer observer) {
        follower = reader.replay(MqttTopics.STATE, all -> true, new Applier(observer));
    }

    CompletionStage<Void> load() {
        return sync().thenRun(() -> isLoaded = true);
    }

    boolean isLoaded() {
        return isLoaded;
    }

    void close() {
        TopicFollower own = follower;
        if (own != null) own.close();
    }

    void unwatch(long token) {
        watchers.remove(token);
    }

    boolean isWatched(long token) {
        return watchers.containsKey(token);
    }

    boolean hasWatchers() {
        return !watchers.isEmpty();
    }

    /** A live view of the nodes that have announced that they serve MQTT. */
    Collection<MqttNode> nodes() {
        return nodes.values();
    }

    /** Null until the retained messages follow the log. */
    @Nullable
    Map<TopicIdPartition, Long> retainedPosition() {
        return retainedPosition;
    }

    /** By shared filter. */
    Map<String, MqttSharePosition> sharePositions() {
        return sharePositions;
    }

    /** Runs under the follower's lock. */
    private final class Applier implements TopicFollower.Listener {
        private final Observer observer;
        private final Map<StateKey, MqttStoredRoute> storedRoutes = new HashMap<>();
        private final Map<StateKey, MqttRule> storedRules = new HashMap<>();
        private final List<Runnable> notices = new ArrayList<>();
        private boolean hasNewRoutes;
        private boolean hasNewRules;

        Applier(Observer observer) {
            this.observer = observer;
        }

        @Override
        public void opened(TopicIdPartition partition, long offset) {
            observer.topicAppeared();
        }

        @Override
        public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
            if (partition.partition() != PARTITION.partition()) return;
            if (isLoaded) sessions.loaded();
            for (LogRecord record : records) {
                sessions.reached(record.offset());
                try {
                    StateKey key = StateKey.parse(record.keyText()).orElse(null);
                    ByteString value = record.detached().value();
                    if (key != null) apply(record.offset(), new StateChange(key, value));
                } catch (InvalidProtocolBufferException | IllegalArgumentException foreign) {
                    LOG.warn("skipping offset {} of {}, which no node has written", record.offset(), MqttTopics.STATE);
                }
            }
            publish();
        }

        @Override
        public void deleted(TopicId topic) {
            isLoaded = false;
            retainedPosition = null;
            sessions = new SessionTable(expirySecondsMax);
            List.of(storedRoutes, storedRules, nodes, sharePositions).forEach(Map::clear);
            hasNewRoutes = true;
            hasNewRules = true;
            for (Watcher watcher : watchers.values())
                notices.add(() -> watcher.onOwners().accept(sessions.get(watcher.clientId())));
            publish();
        }

        private void apply(long offset, StateChange change) throws InvalidProtocolBufferException {
            StateKey key = change.key();
            switch (key.kind()) {
                case PRESENCE, SESSION, CHANGES -> applyToOwners(offset, change);
                case ROUTE -> put(storedRoutes, key, change, MqttStoredRoute.parser());
                case RULE -> put(storedRules, key, change, MqttRule.parser());
                case NODE -> put(nodes, key.name(), change, MqttNode.parser());
                case SHARE -> put(sharePositions, key.name(), change, MqttSharePosition.parser());
                case RETAINED ->
                    retainedPosition = change.value() == null
                            ? null
                            : Offsets.of(
                                    MqttSharePosition.parseFrom(change.value()).getPositionList());
            }
            hasNewRoutes |= key.kind() == StateKey.Kind.ROUTE;
            hasNewRules |= key.kind() == StateKey.Kind.RULE;
        }

        private void applyToOwners(long offset, StateChange change) throws InvalidProtocolBufferException {
            Owners before = sessions.get(change.key().name());
            Owners after = sessions.apply(offset, change);
            if (!isLoaded) return;
            for (Owner owner : before.all()) if (after.of(owner.token()) == null) notice(owner, after);
            for (Owner owner : after.all()) notice(owner, after);
            notices.add(() -> observer.changed(before, after));
        }

        private void notice(Owner owner, Owners owners) {
            Watcher watcher = watchers.get(owner.token());
            if (watcher != null && watcher.clientId().equals(owners.clientId()))
                notices.add(() -> watcher.onOwners().accept(owners));
        }

        /** Routes and rules come first, so that a connection has all that were set before its claim. */
        private void publish() {
            if (hasNewRules) rules = new AccessRules(storedRules.values());
            if (hasNewRoutes) {
                routes = new Routes(defaultTopic, storedRoutes.values());
                observer.routesChanged();
            }
            hasNewRules = false;
            hasNewRoutes = false;
            notices.forEach(Runnable::run);
            notices.clear();
        }

        private <K, V> void put(Map<K, V> map, K key, StateChange change, Parser<V> parser)
                throws InvalidProtocolBufferException {
            if (change.value() == null) map.remove(key);
            else map.put(key, parser.parseFrom(change.value()));
        }
    }
}
