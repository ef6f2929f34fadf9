package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.AccessRules;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes, rules, nodes and positions in the state topic's common partition, and the node's writes to that topic. Any thread. */
public final class StateStore {

    /** Called on the reading thread, after a batch of records is applied. Must not block. */
    interface Observer {
        void topicAppeared();

        void routesChanged();

        /** A node has announced itself. */
        void holdersChanged();
    }

    private static final Logger LOG = LoggerFactory.getLogger(StateStore.class);

    /** A routed topic is taken to have had every number of partitions up to this one. Larger numbers are stored. */
    private static final int ASSUMED_PARTITIONS_MAX = 12;

    private final Writers writers;
    private final String defaultTopic;

    private final Map<String, MqttNode> nodes = new ConcurrentHashMap<>();
    private final Map<String, MqttSharePosition> sharePositions = new ConcurrentHashMap<>();

    private final Map<String, MqttSharePosition> forwarded = new ConcurrentHashMap<>();
    private final Map<Integer, MqttSharePosition> partitionCounts = new ConcurrentHashMap<>();
    private final Map<TopicId, MqttSharePosition> restoredEnds = new ConcurrentHashMap<>();
    private volatile Routes routes;
    private volatile AccessRules rules = AccessRules.NONE;
    /** The mark that opens the shards, and the positions of the shards' retained messages. */
    private final Map<StateKey, MqttSharePosition> marks = new ConcurrentHashMap<>();

    private volatile long endOffset;
    private volatile boolean isLoaded;
    private volatile @Nullable TopicFollower follower;

    StateStore(Writers writers, String defaultTopic) {

        this.writers = writers;
        this.defaultTopic = defaultTopic;
        routes = new Routes(defaultTopic, List.of());
    }

    /** Whether a node has begun to serve MQTT in this cluster. Until then nothing needs the order of an MQTT topic's values. */
    boolean areShardsOpen() {
        return marks.containsKey(StateKey.SPREAD);
    }

    public Routes routes() {
        return routes;
    }

    public AccessRules rules() {
        return rules;
    }

    /** @param done runs on any thread */
    public void write(int shard, List<StateChange> changes, Consumer<Outcome> done) {
        writers.write(new TopicPartition(MqttTopics.STATE, shard), records(changes), new Lane(), done);
    }

    private static List<LogRecord> records(List<StateChange> changes) {
        List<LogRecord> records = new ArrayList<>(changes.size());
        for (StateChange change : changes) records.add(change.record());
        return records;
    }

    /** Writes to the common partition, and completes when this node has applied the changes. Fails with UNAVAILABLE. */
    public CompletionStage<Void> update(List<StateChange> changes) {
        return write(Shards.COMMON, changes).thenCompose(written -> sync());
    }

    /** Completes when the changes are committed. Fails with UNAVAILABLE. */
    public CompletionStage<Void> write(int shard, List<StateChange> changes) {
        if (changes.isEmpty()) return CompletableFuture.completedFuture(null);
        return writers.commit(new TopicPartition(MqttTopics.STATE, shard), records(changes));
    }

    /** Completes when this node has applied all records that are committed now. */
    public CompletionStage<Void> sync() {
        return Objects.requireNonNull(follower, "the store is started").sync();
    }

    void start(SharedReader reader, Observer observer) {
        follower = reader.replay(MqttTopics.STATE, partition -> partition == Shards.COMMON, new Applier(observer));
    }

    /** The offset up to which this node has applied the common partition. */
    long endOffset() {
        return endOffset;
    }

    void loaded() {
        isLoaded = true;
    }

    boolean isLoaded() {
        return isLoaded && areShardsOpen();
    }

    void close() {
        TopicFollower own = follower;
        if (own != null) own.close();
    }

    /** A live view of the nodes that have announced that they serve MQTT. */
    Collection<MqttNode> nodes() {
        return nodes.values();
    }

    /** The position in the routed topics up to which the shard's retained messages are saved. */
    List<MqttOffset> retainedPosition(int shard) {
        MqttSharePosition first = marks.getOrDefault(StateKey.SPREAD, MqttSharePosition.getDefaultInstance());
        return marks.getOrDefault(StateKey.retainedPosition(shard), first).getPositionList();
    }

    /** The numbers of partitions that a routed topic may have had before it had this one. Older retained values were placed by them. */
    IntStream partitionCountsBelow(int count) {
        return IntStream.concat(
                        IntStream.rangeClosed(1, ASSUMED_PARTITIONS_MAX),
                        partitionCounts.keySet().stream().mapToInt(Integer::intValue))
                .filter(former -> former > 0 && former < count);
    }

    /** Stores the routed topics' present numbers of partitions, unless they are known. */
    CompletionStage<Void> storePartitionCounts(MetadataImage image) {
        return write(
                Shards.COMMON,
                routes.topics().stream()
                        .flatMap(name -> image.topic(name).stream())
                        .map(topic -> topic.partitions().size())
                        .filter(count -> count > ASSUMED_PARTITIONS_MAX && !partitionCounts.containsKey(count))
                        .distinct()
                        .map(count -> StateKey.partitionCount(count).set(MqttSharePosition.getDefaultInstance()))
                        .toList());
    }

    Map<String, MqttSharePosition> forwardedPositions() {
        return forwarded;
    }

    /** A live view of the values of {@link StateKey#restored}, by former topic id. */
    Map<TopicId, MqttSharePosition> restoredEnds() {
        return restoredEnds;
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

        private boolean hasNewRoutes;
        private boolean hasNewRules;
        private boolean hasNewHolders;

        Applier(Observer observer) {
            this.observer = observer;
        }

        @Override
        public void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            observer.topicAppeared();
        }

        @Override
        public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {

            for (LogRecord record : records) {

                try {
                    StateKey key = StateKey.parse(record.keyText()).orElse(null);
                    if (key != null && !key.isOfSession())
                        apply(new StateChange(key, record.detached().value()));
                } catch (InvalidProtocolBufferException | IllegalArgumentException foreign) {
                    LOG.warn("skipping offset {} of {}, which no node has written", record.offset(), MqttTopics.STATE);
                }
            }
            publish();
            endOffset = nextOffset;
            if (hasNewHolders) observer.holdersChanged();
            hasNewHolders = false;
        }

        @Override
        public void deleted(TopicId topic) {
            endOffset = 0;
            isLoaded = false;
            List.of(storedRoutes, storedRules, nodes, sharePositions, forwarded, marks, partitionCounts, restoredEnds)
                    .forEach(Map::clear);
            hasNewRoutes = true;
            hasNewRules = true;
            publish();
        }

        private void apply(StateChange change) throws InvalidProtocolBufferException {
            StateKey key = change.key();
            switch (key.kind()) {
                case PRESENCE, SESSION, CHANGES -> {}
                case ROUTE -> put(storedRoutes, key, change, MqttStoredRoute.parser());
                case RULE -> put(storedRules, key, change, MqttRule.parser());
                case NODE -> put(nodes, key.name(), change, MqttNode.parser());
                case SHARE -> put(sharePositions, key.name(), change, MqttSharePosition.parser());
                case FORWARDED -> put(forwarded, key.name(), change, MqttSharePosition.parser());
                case PARTITIONS ->
                    put(partitionCounts, Integer.parseInt(key.name()), change, MqttSharePosition.parser());
                case RESTORED -> put(restoredEnds, TopicId.parse(key.name()), change, MqttSharePosition.parser());
                case RETAINED, LAYOUT -> put(marks, key, change, MqttSharePosition.parser());
            }
            hasNewHolders |= key.kind() == StateKey.Kind.NODE;
            hasNewRoutes |= key.kind() == StateKey.Kind.ROUTE;
            hasNewRules |= key.kind() == StateKey.Kind.RULE;
        }

        private void publish() {
            if (hasNewRules) rules = new AccessRules(storedRules.values());
            if (hasNewRoutes) {
                routes = new Routes(defaultTopic, storedRoutes.values());
                observer.routesChanged();
            }
            hasNewRules = false;
            hasNewRoutes = false;
        }

        private <K, V> void put(Map<K, V> map, K key, StateChange change, Parser<V> parser)
                throws InvalidProtocolBufferException {
            if (change.value() == null) map.remove(key);
            else map.put(key, parser.parseFrom(change.value()));
        }
    }
}
