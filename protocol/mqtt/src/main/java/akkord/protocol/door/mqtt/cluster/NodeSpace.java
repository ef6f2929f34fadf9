package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Operation;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.TopicFollower;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.space.Space;
import akkord.protocol.services.space.SpaceRecords;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens MQTT's routes, rules and routed topics to the exchange {@code amq.topic} and to STOMP. Any thread. */
final class NodeSpace implements Space {
    private static final CompletableFuture<Void> DONE = completedFuture(null);

    /** Runs a step once for each topic id, and again after a failure. Concurrent callers share it. */
    private final class OncePerTopic {
        private final String topic;
        private final Supplier<CompletionStage<Void>> step;
        private volatile @Nullable TopicId doneFor;
        private CompletableFuture<Void> running = DONE;

        OncePerTopic(String topic, Supplier<CompletionStage<Void>> step) {
            this.topic = topic;
            this.step = step;
        }

        CompletableFuture<Void> await() {
            TopicId id = presentId();
            return id != null && id.equals(doneFor) ? DONE : start();
        }

        private synchronized CompletableFuture<Void> start() {
            if (running.isDone())
                running = inTime(DONE.thenComposeAsync(begun -> step.get(), executor))
                        .thenRunAsync(() -> doneFor = presentId(), executor);
            return running;
        }

        private @Nullable TopicId presentId() {
            return broker.metadata().image().topic(topic).map(TopicImage::id).orElse(null);
        }
    }

    final Broker broker;
    private final StateStore state;
    private final LeaderSpread spread;
    private final int nodeId;
    private final Executor executor;
    private final OncePerTopic loading;
    private final OncePerTopic creation;
    private final Supplier<FanOut> fanOut;
    private volatile @Nullable FanOut reading;

    NodeSpace(Broker broker, int nodeId, LeaderSpread spread, Ordering ordering, TopicFollower.Listener observer) {
        this.broker = broker;
        this.spread = spread;
        this.nodeId = nodeId;
        state = broker.state();
        executor = broker.services().system().executionContext();
        loading = new OncePerTopic(MqttTopics.STATE, this::syncState);
        creation = new OncePerTopic(
                broker.settings().defaultTopic(), () -> broker.topics().retrying(broker.topics()::createDefault));
        fanOut = Suppliers.memoize(() -> startReading(ordering, observer));
    }

    @Override
    public CompletableFuture<Void> loaded() {
        return broker.topics().exists(MqttTopics.STATE) ? loading.await() : DONE;
    }

    @Override
    public CompletableFuture<Void> writable(LogRecord message) {
        return loaded().thenCompose(loaded -> creation.await())
                .thenCompose(
                        created -> state.areShardsOpen() ? awaitOrder(SpaceRecords.nameOf(message.keyText())) : DONE);
    }

    @Override
    public CompletableFuture<Void> confirmable(String topic) {
        return state.areShardsOpen() ? spread.await(topic) : DONE;
    }

    private CompletableFuture<Void> awaitOrder(String name) {
        return broker.awaitOlderValues(List.of(name))
                .thenCompose(read -> spread.await(state.routes().topicOf(name)));
    }

    @Override
    public boolean isBeingRestored() {
        return broker.metadata()
                .image()
                .topic(MqttTopics.STATE)
                .filter(topic -> !InternalTopics.includes(topic))
                .isPresent();
    }

    @Override
    public Permissions permissions(Login login) {
        broker.followState();
        return new KeyPermissions(login, names(login), state);
    }

    @Override
    public boolean isStoredIn(String topic) {
        return state.routes().isRouted(topic);
    }

    @Override
    public Placed place(LogRecord message) {
        return broker.log().place(message, nodeId);
    }

    @Override
    public CompletionStage<Subscriber> subscribe(Login login, String pattern, Runnable onReady) {
        NameRights names = names(login);
        String filter = SpaceRecords.filterOf(pattern);
        Predicate<SharedRecord> isVisible = record -> {
            if (names.mayReceive(
                    record.decoded(String.class, first -> SpaceRecords.nameOf(first.name())), record.topic()))
                return true;
            refuse(names.refusalToSubscribe(filter));
            return false;
        };
        return loaded().thenRun(() -> refuse(names.refusalToSubscribe(filter)))
                .thenCompose(allowed -> end())
                .thenApplyAsync(
                        end -> broker.services()
                                .sharedReader()
                                .subscribe(login, fanOut.get(), pattern, isVisible, onReady),
                        executor);
    }

    @Override
    public CompletionStage<Map<TopicIdPartition, EpochOffset>> end() {
        return inTime(loaded().thenComposeAsync(loaded -> fanOut.get().sync(), executor))
                .thenApplyAsync(synced -> fanOut.get().heads(), executor);
    }

    @Override
    public Subscriber resume(Map<TopicIdPartition, EpochOffset> position, Runnable onReady) {
        MetadataImage image = broker.metadata().image();
        return fanOut.get()
                .resume(
                        Maps.filterKeys(position, partition -> image.topic(partition.topic())
                                .isPresent()),
                        List.of(FilterSyntax.AMQP.many()),
                        onReady);
    }

    /** A binding is authorized for the topics that its pattern is routed to, but Kafka's clients write any key to any topic. */
    @Override
    public boolean isForBindings(SharedRecord shared) {
        if (SpaceRecords.wasRouted(shared.topic(), shared.record())) return false;
        return !broker.services().security().authorizer().isEnabled()
                || MessageRecords.isFromMqtt(shared.record())
                || state.routes().topicOf(SpaceRecords.nameOf(shared.name())).equals(shared.topic());
    }

    @Override
    public CompletionStage<Map<String, Map<TopicIdPartition, EpochOffset>>> positions() {
        return inTime(syncState())
                .thenApply(synced -> Map.copyOf(Maps.transformValues(
                        state.forwardedPositions(), stored -> Offsets.of(stored.getPositionList()))));
    }

    @Override
    public CompletionStage<Void> storePositions(
            Map<String, Map<TopicIdPartition, EpochOffset>> changed, Set<String> removed) {
        List<StateChange> changes = new ArrayList<>();
        changed.forEach(
                (name, position) -> changes.add(StateKey.forwarded(name).set(Offsets.storedPosition(position))));
        removed.forEach(name -> changes.add(StateKey.forwarded(name).delete()));
        return changes.isEmpty()
                ? DONE
                : broker.topics().createState().thenCompose(created -> state.write(Shards.COMMON, changes));
    }

    /** Holds the fan-out's monitor, so that older routes cannot replace newer ones. */
    void routesChanged() {
        FanOut own = reading;
        if (own == null) return;
        synchronized (own) {
            own.setTopics(broker.topicsToRead());
        }
    }

    private FanOut startReading(Ordering ordering, TopicFollower.Listener observer) {
        broker.followState();
        FanOut own = broker.services().sharedReader().fanOut(FilterSyntax.AMQP, this::routingKey, ordering);
        own.passOpenTransactions();
        own.observe(observer);
        reading = own;
        routesChanged();
        return own;
    }

    /** MQTT hides the topics that begin with $ from wildcards, and its rules rely on that. AMQP cannot, so they stay in MQTT. */
    private @Nullable String routingKey(String topic, LogRecord record) {
        if (SpaceRecords.isFromExchange(record.headers())) return SpaceRecords.swapSeparators(record.keyText());
        String name = Broker.mqttTopic(state, topic, record);
        return name == null || name.startsWith("$") ? null : SpaceRecords.swapSeparators(name);
    }

    private CompletionStage<Void> syncState() {
        if (isBeingRestored())
            return failedFuture(new RefusedException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "topic " + MqttTopics.STATE
                            + " lacks cleanup.policy=compact: wait until its restore has ended, or delete it"));
        broker.followState();
        return state.sync();
    }

    private NameRights names(Login login) {
        return new NameRights(state, broker.services(), login.caller(), login.clientId(), "Space");
    }

    private CompletableFuture<Void> inTime(CompletionStage<Void> stage) {
        return stage.toCompletableFuture()
                .copy()
                .orTimeout(broker.settings().stateTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void refuse(@Nullable Reason refusal) {
        if (refusal != null) throw new RefusedException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, refusal.text());
    }

    private record KeyPermissions(Login login, NameRights names, StateStore state) implements Permissions {
        @Override
        public void requirePublish(String key) {
            login.verify();
            String name = SpaceRecords.nameOf(key);
            refuse(names.refusalToPublish(name, state.routes().topicOf(name)));
        }

        @Override
        public void requirePublishAll() {
            refuse(names.refusalOfAll(Operation.WRITE, "#"));
        }

        @Override
        public void requireBinding(String pattern) {
            refuse(names.refusalOfAll(Operation.READ, SpaceRecords.filterOf(pattern)));
        }

        @Override
        public boolean mayReceive(String key) {
            return names.mayReceive(SpaceRecords.nameOf(key), null);
        }
    }
}
