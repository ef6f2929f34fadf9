package akkord.protocol.door.mqtt.cluster;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.migration.ShardMigration;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.shard.HeldShards;
import akkord.protocol.door.mqtt.shard.Shard;
import akkord.protocol.door.mqtt.shard.ShardContext;
import akkord.protocol.door.mqtt.shard.ShardQueries;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.RetainedLimit;
import akkord.protocol.door.mqtt.state.SessionLimit;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttShardTotals;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.TopicFollower;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.NameIndex;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.services.space.Space;
import akkord.protocol.services.space.SpaceRecords;
import akkord.protocol.time.SteadyTime;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds, starts and stops the parts that a node's MQTT connections share. Without an MQTT port, only its space is used. Any thread. */
public final class Broker {

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** Work that is not urgent is done in every so many sweeps. */
    private static final int SWEEPS_PER_CLEANUP = 60;

    /** How often a stopping node looks whether its sessions are stored. */
    private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(20);

    /** The index of recent messages takes up to this fraction of the memory budget. */
    private static final int INDEX_BUDGET_DIVISOR = 16;
    /** The cache of the shards takes up to this fraction. */
    private static final int CACHE_BUDGET_DIVISOR = 8;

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
    private final HeldShards held;
    private final ShardQueries queries;
    private final SessionWatches watches;
    private final ClusterUsage usage;
    private final RetainedLimit retainedLimit;
    private final ReadTopics readTopics;
    private final ReadIndex readIndex;
    private final OlderValues olderValues;
    private final KnownOffsets known = new KnownOffsets();
    private final ActorRef<ShardUpkeep.Command> shardUpkeep;
    private final Executor serial;
    private final Executor disk;
    private final ActorRef<SessionUpkeep.Command> upkeep;
    private final TakeoverCleanup takeovers;
    private final SharedSubscriptions shares;
    private final MqttMetrics metrics = new MqttMetrics();
    private final SystemTopics systemTopics;
    private final NodeSpace space;
    private boolean isFollowingState;
    private volatile boolean hasPort;
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> loading;
    private volatile @Nullable Cancellable timer;
    private volatile boolean isStopped;
    private volatile boolean isReading;

    /** Used on the serial executor only. */
    private long sweeps;

    private MqttShardTotals totals = MqttShardTotals.getDefaultInstance();

    public Broker(OwnServices services, DoorContext context) {
        LiveSettings live = context.settings();
        systemTopics = new SystemTopics(metrics, context.version());
        this.services = services;
        metadata = context.metadata();
        system = services.system();
        memory = NodeMemory.of(system);
        stateMemory = memory.open(Pool.MQTT_STATE);
        settings = MqttSettings.from(
                system.settings().config(),
                services.security().authorizer().isEnabled(),
                memory.limits().max(Pool.MQTT_STATE));
        Client node = services.ownClient();
        serial = MoreExecutors.newSequentialExecutor(system.executionContext());
        topics = new MqttTopics(node, metadata, settings, services.durableSettings(), live, system.executionContext());
        readTopics = new ReadTopics(() -> CompletableFuture.completedFuture(state())
                .thenComposeAsync(StateStore::sync, services.system().executionContext()));
        LeaderSpread spread = new LeaderSpread(metadata);
        writers = new Writers(
                services.ownWrites(),
                metadata,
                settings,
                system.executionContext(),
                new StateLease(() -> watches().sync(), settings.stateTimeout()),
                new WriterFences(new WriterFences.Context(
                        services.ownWrites(),
                        metadata,
                        spread,
                        () -> nodes().self(),
                        readTopics::names,
                        () -> watches().sync(),
                        () -> fanOut().sync(),
                        settings.stateTimeout(),
                        system.executionContext())),
                this::awaitOlderValues);
        StateStore store = new StateStore(writers, settings.defaultTopic());
        state = store;
        ClusterView view = new ClusterView(
                metadata, store, services.sharedReader(), node.topics(), settings, system.executionContext());
        readIndex = new ReadIndex(view, known, settings.orderedPartitionsMax());
        olderValues = new OlderValues(
                known, settings.orderedPartitionsMax(), view::topic, store::routes, store::partitionCountsBelow);
        nodes = new LiveNodes(context.nodeId(), metadata, settings.nodeTimeout(), state.nodes());
        fanOut = services.sharedReader()
                .fanOut(FilterSyntax.MQTT, (topic, record) -> mqttTopic(store, topic, record), newOrder(store));
        fanOut.useIndex(new NameIndex(FilterSyntax.MQTT, memory.limits().heapBytes() / INDEX_BUDGET_DIVISOR));
        fanOut.observe(new LogObserver());
        retainedFanOut = services.sharedReader().fanOut(FilterSyntax.MQTT, Shard::nameOf, newOrder(store));

        fanOut.passOpenTransactions();
        retainedFanOut.passOpenTransactions();
        retainedFanOut.readInBackground();
        DispatcherSelector diskThreads = DispatcherSelector.fromConfig("akkord.mqtt-dispatcher");
        disk = system.dispatchers().lookup(diskThreads);
        long expirySecondsMax = settings.session().sessionExpirySecondsMax();
        usage = new ClusterUsage(settings, state, shard -> held().get(shard));
        retainedLimit = new RetainedLimit(usage);
        SessionObserver sessions = new SessionObserver();
        held = new HeldShards(
                new ShardContext(
                        services.sharedReader(),
                        retainedFanOut,
                        retainedLimit,
                        expirySecondsMax,
                        this::savedPosition,
                        sessions::changed,
                        owners -> watches().shared(owners),
                        token -> watches().isOpenHere(token),
                        disk),
                context.folders().all().get(0).path().resolve("mqtt-cache"),
                memory.limits().heapBytes() / CACHE_BUDGET_DIVISOR);
        queries = new ShardQueries(held, nodes::otherHolder, context.peers(system), settings.stateTimeout());
        watches = new SessionWatches(queries, sessions, expirySecondsMax, system.executionContext());
        sessionLimit = new SessionLimit(
                usage, () -> settings().heapBytesMax() - watches().bytes());
        retained = new RetainedStore(fanOut, held, queries, retainedLimit, usage);
        log = new MessageLog(
                writers,
                services.ownWrites(),
                metadata,
                new TopicConfigs(live),
                state,
                retained,
                new WillRights(state, services),
                known,
                olderValues);

        shares = new SharedSubscriptions(
                new SharedSubscriptions.Context(
                        settings, topics, state, fanOut, Suppliers.memoize(node::queues), serial),
                nodes);
        upkeep = system.systemActorOf(
                SessionUpkeep.create(
                        new SessionUpkeep.Context(this::reaper, state, watches, log, settings.sweepInterval())),
                "mqtt-sessions",
                Props.empty());
        takeovers = new TakeoverCleanup(watches, state, this::reaper, upkeep, system.executionContext());
        RetainedSaves saves = new RetainedSaves(topics, state, writers, settings.batchBytesMax(), disk);
        shardUpkeep = system.systemActorOf(
                ShardUpkeep.create(new ShardUpkeep.Context(
                        metadata, state, nodes, held, saves, this::reaper, upkeep, this::count)),
                "mqtt-shards",
                diskThreads);
        space = new NodeSpace(this, context.nodeId(), spread, newOrder(store), new LogObserver());
    }

    /** Returns the node's one broker. */
    public static Broker of(OwnServices services) {
        return ((NodeSpace) services.space().get()).broker;
    }

    public Space space() {
        return space;
    }

    public void servePort() {
        hasPort = true;
    }

    public boolean hasPort() {
        return hasPort;
    }

    /** Begins to read the routes and rules, unless that has begun. */
    synchronized void followState() {
        if (!isFollowingState) state.start(services.sharedReader(), new StateObserver());
        isFollowingState = true;
    }

    /** The topic of a removed route is read only for the messages that were published to it. */
    static @Nullable String mqttTopic(StateStore state, String topic, LogRecord record) {
        boolean isVisible = MessageRecords.isPublished(record) || state.routes().isRouted(topic);
        String name = isVisible
                ? MessageRecords.topic(SpaceRecords.isFromExchange(record.headers()) ? "" : topic, record.keyOrEmpty())
                : "";
        // A routing key that is no MQTT topic has no MQTT subscribers.
        return name.isEmpty() || TopicFilters.isReserved(name) ? null : name;
    }

    /** Creates no topic: a cluster that no MQTT client has used has none. */
    public void start() {
        watches.start(services.sharedReader());
        followState();
        Duration interval = settings.sweepInterval();
        timer = system.scheduler()
                .scheduleWithFixedDelay(interval, interval, this::sweepSoon, system.executionContext());
        started.complete(null);
    }

    /** Completes when the topics exist and this node has their state. Fails if a topic cannot be made. */
    public synchronized CompletionStage<Void> ready() {
        if (!hasPort) return topics.createState().thenCompose(created -> space.loaded());
        if (loading != null && !loading.isDone()) return loading;
        if (loading != null && !loading.isCompletedExceptionally() && state.isLoaded() && topics.allExist())
            return loading;
        loading = started.thenComposeAsync(open -> topics.retrying(topics::createAll), system.executionContext())
                .thenCompose(created -> state.sync())
                .thenCompose(synced -> {
                    isReading = true;
                    // The shards and their migration need the heads of the routed topics.
                    readRoutedTopics();
                    return openShards();
                })
                .thenCompose(open -> state.sync())
                .thenRun(() -> {
                    state.loaded();
                    sweepSoon();
                })
                .thenComposeAsync(loaded -> watches.sync(), system.executionContext());
        return loading;
    }

    /** The next sweep tries again after a failure. */
    private CompletionStage<Void> openShards() {
        MigratedTopics migrated = new MigratedTopics(services.sharedReader(), writers, state, fanOut, disk);
        return new ShardMigration(migrated, settings.batchBytesMax(), disk)
                .run()
                .whenComplete((open, failure) -> {
                    if (failure != null && !isStopped)
                        LOG.warn(
                                "cannot open MQTT's shards, and will retry: {}",
                                CallFailure.of(failure).getMessage());
                });
    }

    /** Completes when the connections have stored their sessions and their wills are published, or after the drain timeout. */
    public CompletionStage<Void> stop() {
        CompletableFuture<Void> quiet = new CompletableFuture<>();
        Cancellable checks = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        STOP_CHECK_INTERVAL,
                        () -> {
                            if (watches.isEmpty())
                                ask(upkeep, SessionUpkeep.IsIdle::new).thenAccept(isIdle -> {
                                    if (isIdle) quiet.complete(null);
                                });
                        },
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
                            watches.close();
                            queries.close();
                        },
                        serial)
                .thenCompose(closed -> ask(shardUpkeep, ShardUpkeep.Stop::new))
                .handle((dropped, failure) -> {
                    retainedFanOut.close();
                    fanOut.close();
                    stateMemory.close();
                    return null;
                });
    }

    /** A connection has made its last write. The reaper takes care of what it has left. */
    public void release(long token, SessionWatch watch) {
        watches.stopListening(token);
        reviewIfDue(watch.shard(), watch.owners());
        watches.release(watch);
    }

    /** Asks the holders of all shards for their totals, which include all sessions that are stored now. */
    public CompletionStage<MqttShardTotals> totals() {
        return watches.sync()
                .thenCompose(synced ->
                        queries.ask(watches.allShards().setTotals(true).build()))
                .thenApply(usage::set);
    }

    public SessionWatches watches() {
        return watches;
    }

    public HeldShards held() {
        return held;
    }

    public ShardQueries queries() {
        return queries;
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

    /** Awaits the {@link ReadIndex}, unless no node has served MQTT yet. */
    CompletableFuture<Void> awaitOlderValues(List<String> names) {
        return readIndex.await(state.areShardsOpen() ? names : List.of());
    }

    /** See {@link ReadIndex#acknowledgedEnds}. Gives the node's heads if values have no order. */
    public CompletableFuture<Map<TopicIdPartition, EpochOffset>> acknowledgedEnds() {
        if (settings.orderedPartitionsMax() == 0) return CompletableFuture.completedFuture(fanOut.heads());
        return readIndex
                .acknowledgedEnds(fanOut::heads, fanOut::sync)
                .thenApply(ends -> settings.overtakesOfflinePartitions()
                        ? Maps.filterValues(ends, end -> !end.isEndOfEpoch())
                        : ends);
    }

    private Reaper reaper(int shard) {
        return new Reaper(
                shard, nodes, watches::isOpenHere, settings.claimTimeout().toMillis());
    }

    private void reviewIfDue(int shard, Owners owners) {
        if (isStopped) return;
        Owner current = owners.current();
        if (current != null && current.isOnline() && watches.isOpenHere(current.token())) {
            if (owners.all().size() > 1) takeovers.add(owners.clientId());
        } else if (reaper(shard).review(owners, System.currentTimeMillis()) != null)
            upkeep.tell(new SessionUpkeep.Review(owners.clientId()));
    }

    private List<MqttOffset> savedPosition(int shard) {
        return state.retainedPosition(shard).stream()
                .filter(offset -> metadata.image()
                        .topic(Offsets.partition(offset).topic())
                        .isPresent())
                .toList();
    }

    private CompletionStage<Void> count() {
        return totals().thenAcceptAsync(
                        all -> {
                            totals = all;
                            if (!isStopped && state.isLoaded() && shares.sweep(all.getSharedMap()))
                                shardUpkeep.tell(ShardUpkeep.Signal.COUNT);
                        },
                        serial);
    }

    private <M> CompletionStage<Boolean> ask(ActorRef<M> actor, Function<ActorRef<Boolean>, M> message) {
        return AskPattern.<M, Boolean>ask(actor, message::apply, settings.drainTimeout(), system.scheduler());
    }

    /** Holds the fan-out's monitor, so that older routes cannot replace newer ones. */
    private void readRoutedTopics() {

        synchronized (fanOut) {
            if (isStopped) return;
            Map<String, Map<TopicIdPartition, EpochOffset>> floors = topicsToRead();

            // The retained messages get each record before the subscribers do.
            retainedFanOut.setTopics(floors);
            fanOut.setTopics(floors);
        }
    }

    /** Returns the topics that subscribers read now, each with its first offsets. */
    Map<String, Map<TopicIdPartition, EpochOffset>> topicsToRead() {
        Map<String, Map<TopicIdPartition, EpochOffset>> floors = state.routes()
                .topicsToRead(
                        System.currentTimeMillis() - settings.backlogRetention().toMillis());
        readTopics.set(floors.keySet());
        return floors;
    }

    private PublisherOrder newOrder(StateStore store) {
        return new PublisherOrder(
                this::isRead,
                metadata,
                store::routes,
                store.restoredEnds(),
                settings.overtakesOfflinePartitions(),
                () -> settings.orderedPartitionsMax() > 0 && store.areShardsOpen(),
                () -> readIndex.awaitAll().thenApply(found -> olderValues.ends()));
    }

    private boolean isRead(TopicIdPartition partition) {
        return metadata.image()
                .topic(partition.topic())
                .filter(topic -> readTopics.mayInclude(topic.name())
                        && partition.partition() < topic.partitions().size())
                .isPresent();
    }

    private void sweepSoon() {
        if (hasPort && isSweepDue.compareAndSet(false, true)) serial.execute(this::sweep);
    }

    private void sweep() {
        isSweepDue.set(false);
        if (isStopped) return;
        shardUpkeep.tell(ShardUpkeep.Signal.SWEEP);
        if (!state.isLoaded()) {
            shares.close();
            if (topics.exists(MqttTopics.STATE)) ready();
            return;
        }
        nodes.forgetReturnedNodes();
        retainedLimit.expireReservations(SteadyTime.millis());
        if (++sweeps % SWEEPS_PER_CLEANUP == 0) readRoutedTopics();
        stateMemory.set(watches.bytes() + held.heapBytes() + fanOut.indexBytes());
        MqttMetrics.Sample sample = new MqttMetrics.Sample(
                new MqttMetrics.Sessions(totals.getSessions(), totals.getConnected(), totals.getSubscriptions()),
                usage.here(Shard::sessionBytes),
                totals.getRetained(),
                usage.here(Shard::retainedBytes),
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
            if (isReading) readRoutedTopics();
            space.routesChanged();
        }

        @Override
        public void holdersChanged() {
            shardUpkeep.tell(ShardUpkeep.Signal.REASSIGN);
        }
    }

    private final class SessionObserver implements SessionWatches.Observer {

        @Override
        public void changed(int shard, Owners owners) {
            if (shares.isNew(owners)) shardUpkeep.tell(ShardUpkeep.Signal.COUNT);
            reviewIfDue(shard, owners);
        }

        @Override
        public boolean wantsWatchedPresences() {
            return systemTopics.hasListeners();
        }

        /** A write of this node may be committed after its connection has ended. */
        @Override
        public void presence(String clientId, MqttPresence presence, boolean isWatched) {
            systemTopics.onPresence(clientId, presence);
            if (!isWatched && Reaper.concerns(nodes.self(), presence)) upkeep.tell(new SessionUpkeep.Review(clientId));
        }
    }

    private final class LogObserver implements TopicFollower.Listener {

        @Override
        public void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            known.reached(partition, offset - 1);
            known.leaderFound(partition, epochs);
        }

        @Override
        public void leaderChanged(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            known.leaderFound(partition, epochs);
        }

        @Override
        public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
            known.reached(partition, nextOffset - 1);
        }

        @Override
        public void truncated(TopicIdPartition partition, long offset) {
            known.truncated(partition, offset);
        }

        @Override
        public void deleted(TopicId topic) {
            known.forget(topic);
        }
    }
}
