package akkord.protocol.door.mqtt.cluster;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.SessionLimit;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.NameIndex;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.time.SteadyTime;
import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Builds, starts and stops the parts that a node's MQTT connections share. Any thread. */
public final class Broker {

    /** Work that is not urgent is done in every so many sweeps. */
    private static final int SWEEPS_PER_CLEANUP = 60;

    /** How often a stopping node looks whether its sessions are stored. */
    private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(20);

    /** The index of recent messages takes up to this fraction of the memory budget. */
    private static final int INDEX_BUDGET_DIVISOR = 16;

    private final OwnServices services;
    private final ActorSystem<?> system;
    private final MetadataCache metadata;
    private final MemoryBudget memory;
    private final MemoryAccount stateMemory;
    private final MqttSettings settings;
    private final MqttTopics topics;
    private final Writers writers;
    private final StateStore state;
    private final RetainedStore retained;
    private final SessionLimit sessionLimit;
    private final MessageLog log;
    private final LiveNodes nodes;
    private final FanOut fanOut;
    private final FanOut retainedFanOut;
    private final RetainedFeed retainedFeed;
    private final Executor serial;
    private final SessionUpkeep upkeep;
    private final SharedSubscriptions shares;
    private final MqttMetrics metrics = new MqttMetrics();
    private final SystemTopics systemTopics;
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> loading;
    private volatile @Nullable Cancellable timer;
    private volatile boolean isStopped;
    private volatile Set<String> readTopics = Set.of();

    /** Used on the serial executor only. */
    private long sweeps;

    private CompletionStage<Void> announcing = CompletableFuture.completedFuture(null);

    public Broker(OwnServices services, int nodeId, MetadataCache metadata, LiveSettings live, String version) {
        systemTopics = new SystemTopics(metrics, version);
        this.services = services;
        this.metadata = metadata;
        system = services.system();
        memory = NodeMemory.of(system);
        stateMemory = memory.open(Pool.MQTT_STATE);
        settings = MqttSettings.from(
                system.settings().config(),
                services.security().authorizer().isEnabled(),
                memory.limits().max(Pool.MQTT_STATE));
        Client node = services.ownClient();
        serial = MoreExecutors.newSequentialExecutor(system.executionContext());
        topics = new MqttTopics(node, metadata, settings, services.durableSettings(), new TopicConfigs(live));
        writers = new Writers(
                services.ownWrites(),
                metadata,
                settings,
                system.executionContext(),
                new StateLease(() -> state().sync(), settings.stateTimeout()));
        StateStore store = new StateStore(
                writers, settings.defaultTopic(), settings.session().sessionExpirySecondsMax());
        state = store;
        sessionLimit = new SessionLimit(store::sessions, settings.sessionsBytesMax());
        retained = new RetainedStore(
                settings.retainedBytesMax(), () -> store.nodes().size());
        log = new MessageLog(
                writers,
                services.ownWrites(),
                metadata,
                new TopicConfigs(live),
                state,
                retained,
                new WillRights(state, services.security().authorizer()),
                services.routing());
        nodes = new LiveNodes(nodeId, metadata, settings.nodeTimeout(), state.nodes());
        fanOut = services.sharedReader()
                .fanOut(
                        FilterSyntax.MQTT,
                        (topic, record) -> mqttTopic(store, topic, record),
                        new PublisherOrder(this::isRead));
        fanOut.useIndex(new NameIndex(FilterSyntax.MQTT, memory.limits().heapBytes() / INDEX_BUDGET_DIVISOR));
        retainedFanOut =
                services.sharedReader().fanOut(FilterSyntax.MQTT, RetainedFeed::name, new PublisherOrder(this::isRead));
        retainedFeed = new RetainedFeed(
                new RetainedFeed.Context(settings, metadata, state, writers, retainedFanOut, system.executionContext()),
                retained);
        upkeep = new SessionUpkeep(
                new Reaper(nodes, state::isWatched, settings.claimTimeout().toMillis()), state, log, serial);
        shares = new SharedSubscriptions(
                new SharedSubscriptions.Context(
                        settings, topics, state, fanOut, Suppliers.memoize(node::queues), serial),
                nodes);
    }

    /** The topic of a removed route is read only for the messages that MQTT clients have published to it. */
    private static @Nullable String mqttTopic(StateStore state, String topic, LogRecord record) {
        boolean isVisible = MessageRecords.isFromMqtt(record) || state.routes().isRouted(topic);
        String name = isVisible ? MessageRecords.topic(topic, record.keyOrEmpty()) : null;
        return name == null || TopicFilters.isReserved(name) ? null : name;
    }

    /** Creates no topic: a cluster that no MQTT client has used has none. */
    public void start() {
        retained.start(services.sharedReader(), retainedFeed);
        state.start(services.sharedReader(), new StateObserver());
        Duration interval = settings.sweepInterval();
        timer = system.scheduler()
                .scheduleWithFixedDelay(interval, interval, this::sweepSoon, system.executionContext());
        started.complete(null);
    }

    /** Completes when the topics exist and this node has their state. Fails below the feature level, or if a topic cannot be made. */
    public synchronized CompletionStage<Void> ready() {
        if (loading != null && !loading.isDone()) return loading;
        if (loading != null && !loading.isCompletedExceptionally() && state.isLoaded() && topics.allExist())
            return loading;
        loading = started.thenComposeAsync(open -> create(), system.executionContext())
                .thenCompose(created -> state.load().thenCombine(retained.load(), (loaded, synced) -> loaded))
                .thenRun(this::readRoutedTopics)
                .thenCompose(reading -> retainedFeed.start())
                .thenRun(this::sweepSoon);
        return loading;
    }

    /** Completes when the connections have stored their sessions and their wills are published, or after the drain timeout. */
    public CompletionStage<Void> stop() {
        CompletableFuture<Void> quiet = new CompletableFuture<>();
        Cancellable checks = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        STOP_CHECK_INTERVAL,
                        () -> serial.execute(() -> {
                            if (!state.hasWatchers() && upkeep.isIdle()) quiet.complete(null);
                        }),
                        system.executionContext());
        return quiet.completeOnTimeout(null, settings.drainTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenRunAsync(
                        () -> {
                            isStopped = true;
                            checks.cancel();
                            Cancellable own = timer;
                            if (own != null) own.cancel();
                            shares.close();
                            state.close();
                            retained.close();
                            retainedFeed.close();
                            fanOut.close();
                            stateMemory.close();
                        },
                        serial);
    }

    /** A connection has made its last write. The reaper takes care of what it has left. */
    public void release(long token, String clientId) {
        serial.execute(() -> {
            state.unwatch(token);
            if (!isStopped) upkeep.review(clientId);
        });
    }

    public OwnServices services() {
        return services;
    }

    public MetadataCache metadata() {
        return metadata;
    }

    public MemoryBudget memory() {
        return memory;
    }

    public MqttSettings settings() {
        return settings;
    }

    public MqttTopics topics() {
        return topics;
    }

    public StateStore state() {
        return state;
    }

    public SessionLimit sessionLimit() {
        return sessionLimit;
    }

    public RetainedStore retained() {
        return retained;
    }

    public MessageLog log() {
        return log;
    }

    public LiveNodes nodes() {
        return nodes;
    }

    public FanOut fanOut() {
        return fanOut;
    }

    public SharedSubscriptions shares() {
        return shares;
    }

    public SystemTopics systemTopics() {
        return systemTopics;
    }

    public MqttMetrics metrics() {
        return metrics;
    }

    private CompletionStage<Void> create() {
        Feature.MQTT.refusalAt(metadata.image().featureLevel()).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
        return topics.createAll();
    }

    /** Holds the fan-out's monitor, so that older routes cannot replace newer ones. */
    private void readRoutedTopics() {
        long removedAfterMillis =
                System.currentTimeMillis() - settings.backlogRetention().toMillis();
        synchronized (fanOut) {
            if (isStopped) return;
            Map<String, Map<TopicIdPartition, Long>> floors = state.routes().topicsToRead(removedAfterMillis);

            // The retained messages get each record before the subscribers do.
            retainedFanOut.setTopics(floors);
            fanOut.setTopics(floors);
            readTopics = floors.keySet();
        }
    }

    private boolean isRead(TopicIdPartition partition) {
        return metadata.image()
                .topic(partition.topic())
                .filter(topic -> readTopics.contains(topic.name())
                        && partition.partition() < topic.partitions().size())
                .isPresent();
    }

    private void sweepSoon() {
        if (isSweepDue.compareAndSet(false, true)) serial.execute(this::sweep);
    }

    private void sweep() {
        isSweepDue.set(false);
        if (isStopped) return;
        if (!state.isLoaded()) {
            shares.close();
            if (topics.exists(MqttTopics.STATE)) ready();
            return;
        }
        nodes.forgetReturnedNodes();
        if (!state.nodes().contains(nodes.self())
                && announcing.toCompletableFuture().isDone())
            announcing =
                    state.update(List.of(StateKey.node(nodes.self().getId()).set(nodes.self())));
        MqttMetrics.Sessions sessions = upkeep.reviewAll();
        shares.sweep();
        if (!readTopics.isEmpty()) retainedFeed.sweep(nodes.isDeputy());
        retained.limit().expireReservations(SteadyTime.millis());
        if (++sweeps % SWEEPS_PER_CLEANUP == 0) {
            retained.removeExpired();
            readRoutedTopics();
        }
        long sessionBytes = state.sessions().bytes();
        stateMemory.set(sessionBytes + retained.messages().bytes() + fanOut.indexBytes());
        MqttMetrics.Sample sample = new MqttMetrics.Sample(
                sessions,
                sessionBytes,
                retained.messages().count(),
                retained.messages().bytes(),
                shares.count(),
                fanOut.fallbacks());
        metrics.set(sample);
        systemTopics.sweep(sample);
    }

    private final class StateObserver implements StateStore.Observer {

        @Override
        public void topicAppeared() {
            sweepSoon();
        }

        @Override
        public void routesChanged() {
            if (state.isLoaded()) readRoutedTopics();
        }

        @Override
        public void changed(Owners before, Owners owners) {
            systemTopics.changed(before, owners);
            if (shares.isNew(owners)) sweepSoon();
            serial.execute(() -> {
                if (!isStopped) upkeep.review(owners.clientId());
            });
        }
    }
}
