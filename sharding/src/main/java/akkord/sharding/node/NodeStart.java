package akkord.sharding.node;

import akka.Done;
import akka.actor.BootstrapSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.partition.PartitionContext;
import akkord.actors.partition.PartitionRegistry;
import akkord.actors.partition.PartitionSettings;
import akkord.actors.partition.replication.Replication;
import akkord.actors.partition.storage.SegmentLogs;
import akkord.persistence.folders.NodeLogs;
import akkord.persistence.journal.JournalUnavailableException;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.persistence.log.KeyFilters;
import akkord.persistence.store.ObjectStore;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.Durability;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.memory.MemoryMetrics;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.StateBudget;
import akkord.protocol.metadata.CatchUp;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.queue.ledger.LedgerAccess;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.authorization.AclAuthorizer;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.backup.RecoveryCalls;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.DoorRow;
import akkord.protocol.transaction.TransactionAccess;
import akkord.sharding.ask.BesideController;
import akkord.sharding.ask.DroppedRequests;
import akkord.sharding.balance.BalanceContext;
import akkord.sharding.balance.BalancerHost;
import akkord.sharding.data.DataFolders;
import akkord.sharding.data.RememberedNodes;
import akkord.sharding.event.ClusterLog;
import akkord.sharding.exchange.LedgerLink;
import akkord.sharding.exchange.TopologyLink;
import akkord.sharding.live.LiveQuerySharding;
import akkord.sharding.membership.AkkaConnections;
import akkord.sharding.membership.ClusterLostException;
import akkord.sharding.metadata.ImageCache;
import akkord.sharding.metadata.ReplicatedState;
import akkord.sharding.metadata.ServingCheck;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.node.snapshot.NodeSnapshots;
import akkord.sharding.node.snapshot.SnapshotContext;
import akkord.sharding.schema.RegistryLink;
import akkord.sharding.settings.LibraryDefaults;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to start a node. The checks that can refuse the start (folders, ports) come first. The logs, the actor system, the
 * cluster, the journal and the doors then start in parallel; {@link #start} lists the steps.
 */
final class NodeStart {

    private static final long PORT_PAUSE_NANOS = 100_000_000;

    private static final String SYSTEM_NAME = "akkord";

    private static final Logger LOG = LoggerFactory.getLogger(NodeStart.class);
    /** A thread for each task: the common pool has a single one on two cores (always, since Java 25). */
    private static final Executor BESIDE = task -> {
        Thread thread = new Thread(task, "akkord-start");
        thread.setDaemon(true);
        thread.start();
    };

    private final NodeSettings settings;
    private final BrokerSettings broker;
    private final LiveSettings live;
    private final Config effective;
    private final StateBudget state;
    private final Clock clock;
    private final List<DoorRow> moreDoors;
    private @Nullable DataFolders folders;
    private @Nullable ActorSystem<?> system;
    private @Nullable ProcessNotes notes;
    private final boolean again;
    private final StartSteps steps;

    /** The logs, until a task of the node's stop is responsible for closing them. */
    private @Nullable CompletableFuture<NodeLogs> unowned;

    /** @param again whether an earlier attempt in this process has failed */
    private NodeStart(
            NodeSettings settings,
            BrokerSettings broker,
            Config effective,
            Clock clock,
            List<DoorRow> moreDoors,
            boolean again) {
        this.moreDoors = moreDoors;
        this.again = again;
        this.settings = settings;
        this.steps = new StartSteps(settings.bounds().startStepTimeout());
        this.broker = broker;
        this.live = new LiveSettings(settings.nodeId(), broker);
        this.effective = effective;
        this.state = StateBudget.from(effective);
        this.clock = clock;
    }

    /** Starts a node. If the cluster ends while the node joins it, tries again, because a new cluster may have formed. */
    static Node run(
            NodeSettings settings, BrokerSettings broker, Config effective, Clock clock, List<DoorRow> moreDoors) {
        for (boolean again = false; ; again = true) {
            try {
                return new NodeStart(settings, broker, effective, clock, moreDoors, again).run();
            } catch (StartFailedException e) {
                if (!isClusterLost(e)) throw e;
                LOG.warn("this node begins anew: {}", e.getMessage());
            }
        }
    }

    /** A journal that finds no leader counts as a lost cluster: most voters are down or in another cluster. */
    private static boolean isClusterLost(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            if (cause instanceof ClusterLostException
                    || cause instanceof JournalUnavailableException && cause.getCause() instanceof TimeoutException)
                return true;
        return false;
    }

    private Node run() {
        try {
            return start();
        } catch (RuntimeException e) {
            // No cluster is left that could confirm a graceful leave.
            if (system != null && isClusterLost(e)) MembershipPlane.leaveAtOnce(system);
            undo();
            throw e;
        }
    }

    /** The results of the checks that can refuse a start. */
    private record Checked(
            FirstUser firstUser,
            DataFolders data,
            RememberedNodes remembered,
            StartPlan plan,
            ProcessNotes notes,
            Addresses addresses,
            ImageCache cache,
            NodeSecurity security,
            KafkaListeners listeners,
            @Nullable ObjectStore store) {}

    /** The node's actors and logs, connected to each other. {@code joined} and {@code journal} may still be in progress. */
    private record Planes(
            ActorSystem<?> actors,
            NodeLogs logs,
            ClusterLog events,
            NodeImage process,
            MembershipPlane membership,
            CompletionStage<Boolean> joined,
            CompletionStage<?> journal,
            PartitionPlane partitions,
            TierPlane tiers,
            TablePlane tables,
            CatchUp catchUp,
            FeaturePlane features,
            ControlPlane control,
            GroupPlane groups,
            QueuePlane queues,
            TopologyLink exchanges,
            LedgerLink copies,
            RegistryLink schemas,
            TransactionPlane transactions) {}

    private Node start() {
        Checked checked = check();
        CompletableFuture<NodeLogs> logs = CompletableFuture.supplyAsync(
                () -> FolderPlane.open(checked.data(), effective, live, state, clock), BESIDE);
        unowned = logs;
        Planes planes = startPlanes(checked, startActorSystem(checked), logs);
        Doors doors = prepareDoors(checked, planes);
        MetadataImage image = register(checked, planes);
        countReplicatedState(checked.cache(), planes.actors());
        AtomicBoolean portsOpen = new AtomicBoolean();
        startCoordinators(checked, planes, image, portsOpen::get);
        openPartitions(checked, planes, image, new MovedLogs(request -> doors.modules()
                .thenCompose(built -> built.fetch.fetch(request))));
        List<Door.Open> open = doors.open(steps);
        portsOpen.set(true);
        for (Door.Open door : open) planes.membership().whenAddressIsLeft(door::disconnect);
        checked.cache()
                .whenChanged(next -> next.security().users(), () -> open.forEach(Door.Open::disconnectRemovedUsers));
        startMetrics(
                checked,
                planes,
                doors.modules().join(),
                open,
                startSnapshots(checked, planes, doors.modules().join()));
        startLiveQueriesWhenCreated(
                checked.cache(), planes.actors(), doors.modules().join());
        startMirrorsWhenCreated(
                checked.cache(), planes.actors(), doors.modules().join());
        planes.tables().startWhenNeeded(planes.actors(), doors.modules().join(), planes.tiers(), BESIDE);
        return new Node(settings, checked.addresses(), checked.data(), planes.actors());
    }

    private Checked check() {
        FirstUser firstUser = FirstUser.of(effective);
        LogLevels.audit(effective.getString("akkord.security.audit"));
        DataFolders data = DataFolders.open(settings.dataFolder(), settings.dataFolders(), settings.nodeId());
        folders = data;
        RememberedNodes remembered = RememberedNodes.read(data.path());
        StartPlan plan = StartPlan.of(settings, effective, data.clusterId(), remembered);
        ProcessNotes ofThisProcess = new ProcessNotes(data.path(), settings.flushBeforeAck(), clock);
        notes = ofThisProcess;
        Addresses addresses = again
                ? Addresses.checkAgain(settings, () -> LockSupport.parkNanos(PORT_PAUSE_NANOS))
                : Addresses.check(settings);
        ImageCache cache = new ImageCache(settings.bounds().metadataWaitingMax());
        NodeSecurity security =
                PortSecurity.read(settings, broker, effective, plan.others().isEmpty(), cache, clock);
        KafkaListeners listeners = KafkaListeners.check(settings, addresses, broker, security);
        OpenPorts.check(effective, security, listeners, addresses);
        return new Checked(
                firstUser,
                data,
                remembered,
                plan,
                ofThisProcess,
                addresses,
                cache,
                security,
                listeners,
                TierPlane.checkedStore(effective, BESIDE));
    }

    private ActorSystem<?> startActorSystem(Checked checked) {
        ActorSystem<?> actors = actorSystem(checked.addresses(), checked.security());
        system = actors;
        AkkaConnections.abortAtTermination(actors);
        DroppedRequests.start(actors);
        PortSecurity.renewCertificates(actors, checked.security(), effective);
        NodeStop.at(actors, Step.HAND_OVER, "start", () -> {
            steps.stop(new ClusterLostException("the cluster has removed this node while it started"));
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        return actors;
    }

    private Planes startPlanes(Checked checked, ActorSystem<?> actors, CompletionStage<NodeLogs> openingLogs) {
        ImageCache cache = checked.cache();
        ClusterLog events = new ClusterLog(settings.nodeId(), settings.bounds().eventsRememberedMax(), clock);
        MembershipPlane membership =
                new MembershipPlane(actors, settings, effective, checked.plan(), checked.remembered(), cache, events);
        CompletionStage<Boolean> joined = membership.join(checked.data().own(), clock);
        LOG.debug("the actor system has started");

        ReplicaPlane replicas = new ReplicaPlane(
                actors,
                settings.nodeId(),
                effective,
                broker,
                cache,
                checked.security().interBroker());
        AtomicReference<TransactionAccess> coordinators = new AtomicReference<>(TransactionAccess.NONE);
        AtomicReference<LedgerAccess> ledger = new AtomicReference<>(LedgerAccess.NONE);
        NodeLogs logs = steps.await("opening the log", openingLogs);
        TierPlane tiers = new TierPlane(
                actors,
                effective,
                checked.store(),
                new TierPlane.Inside(settings.nodeId(), checked.data().path(), live, cache, logs, events, clock));
        QueuePlane queues = new QueuePlane(actors, effective, cache, settings.nodeId());
        TablePlane tables = new TablePlane(cache);
        PartitionPlane partitions = partitions(
                actors,
                logs,
                events,
                cache,
                replicas.replication(),
                checked.notes(),
                coordinators::get,
                ledger::get,
                tiers,
                tables,
                queues);
        NodeImage process =
                self(checked.addresses(), checked.listeners(), checked.notes().incarnation());
        FeaturePlane features = new FeaturePlane(logs);
        CatchUp catchUp = new CatchUp(settings.nodeId());
        ControlPlane control = ControlPlane.start(actors, settings, broker, events, cache, image -> {
            features.imageChanged(image);
            // An image that does not list this process yet holds decisions about the node's previous process.
            if (ControlPlane.isShown(image, process)) {
                partitions.imageChanged(image);
                catchUp.imageChanged(image);
                queues.imageChanged(image);
            }
            tiers.imageChanged(image);
            replicas.imageChanged();
            membership.imageChanged(image);
        });
        replicas.connect(control.link());
        tiers.connect(control.link());
        membership.whenAddressIsLeft(replicas::disconnect);
        cache.useServingCheck(ServingCheck.start(actors, settings.nodeId(), cache, partitions.local()));
        NodeStop.at(actors, Step.STOP_CONTROLLER, "controller", control::stop);

        GroupPlane groups = new GroupPlane(actors, settings.nodeId(), live, effective, events, cache, control.link());
        TransactionPlane transactions = new TransactionPlane(
                actors,
                broker,
                effective,
                new TransactionPlane.Dependencies(
                        settings.nodeId(), partitions.local(), cache, control.link(), groups.access(), events));
        groups.transactions(transactions.access());
        coordinators.set(transactions.access());
        CompletionStage<?> journal = membership.startJournal(joined, control);
        LedgerLink copies = new LedgerLink(
                actors, new BesideController.Node(settings.nodeId(), cache, new JournalPeers(actors)::addressOf));
        ledger.set(copies);
        return new Planes(
                actors,
                logs,
                events,
                process,
                membership,
                joined,
                journal,
                partitions,
                tiers,
                tables,
                catchUp,
                features,
                control,
                groups,
                queues,
                new TopologyLink(actors, settings.nodeId(), cache, new JournalPeers(actors)::addressOf),
                copies,
                new RegistryLink(
                        actors,
                        new BesideController.Node(settings.nodeId(), cache, new JournalPeers(actors)::addressOf)),
                transactions);
    }

    private Doors prepareDoors(Checked checked, Planes planes) {
        DoorContext context = doorContext(checked, planes);
        List<DoorRow> rows = new ArrayList<>(Doors.table(new NodeParts(
                planes.actors(),
                settings,
                broker,
                effective,
                checked.addresses(),
                checked.listeners(),
                checked.security(),
                context,
                planes.partitions(),
                planes.catchUp(),
                planes.control().quorum()::latest)));
        rows.addAll(moreDoors);
        Doors doors = new Doors(planes.actors(), context, settings.dataFolder(), rows, BESIDE);
        planes.groups().deadLetters(doors.modules().thenApply(built -> built.core.deadLetters()));
        planes.groups().delayedRecords(doors.modules().thenApply(built -> built.core.delayedRecords()));
        planes.groups().recordKeys(doors.modules().thenApply(built -> built.core.recordKeys()));
        planes.queues().connect(planes.control().link(), doors.modules().thenApply(built -> built.queues));
        return doors;
    }

    private DoorContext doorContext(Checked checked, Planes planes) {
        ImageCache cache = checked.cache();
        ControlPlane control = planes.control();
        BalanceContext balance = new BalanceContext(
                settings.nodeId(),
                broker,
                cache,
                planes.partitions().local(),
                planes.logs(),
                control.link(),
                planes.events(),
                new JournalPeers(planes.actors())::addressOf);
        QuotaLedger quotas = new QuotaLedger(
                cache::image, live::now, effective.getBytes("akkord.quotas.memory-max"), System::nanoTime);
        return new DoorContext(
                settings.nodeId(),
                planes.partitions().local(),
                cache,
                control.link(),
                planes.groups().access(),
                planes.groups().shares(),
                planes.queues().access(),
                planes.exchanges(),
                planes.copies(),
                planes.transactions().access(),
                planes.events(),
                live,
                planes.logs(),
                Version.TEXT,
                BalancerHost.start(planes.actors(), balance),
                planes.schemas(),
                new DoorSecurity(checked.security().grpc(), AclAuthorizer.of(broker, cache), quotas),
                () -> control.quorum().latest().voters());
    }

    /** Waits for the cluster and the journal, and registers with the controller. Returns the first image that lists this process. */
    private MetadataImage register(Checked checked, Planes planes) {
        steps.awaitJoined(planes.joined());
        LOG.debug("the node is a member of the cluster");

        steps.await("starting the journal", planes.journal());
        LOG.debug("the journal is open");
        ControlPlane control = planes.control();
        NodeImage self = planes.process().withRecordsId(checked.notes().begin());
        MetadataImage image = steps.await(
                "registering with the controller",
                control.register(self, checked.data().clusterId()));
        // The level comes first: with a cluster's id and no level, the folder would seem to await a migration.
        checked.data().own().needs(image.featureLevel());
        checked.data().joined(image.clusterId());
        AclAuthorizer.warning(broker, image).ifPresent(LOG::warn);
        planes.membership().takePart(self, control, planes.partitions());
        LOG.debug("the node is registered with the controller");
        steps.await(
                "making the first user",
                checked.firstUser()
                        .create(
                                control.link(),
                                checked.cache(),
                                settings.bounds().startStepTimeout()));
        return image;
    }

    private void countReplicatedState(ImageCache cache, ActorSystem<?> actors) {
        ReplicatedState copies =
                new ReplicatedState(settings.nodeId(), cache, ReplicatedJournal.get(actors)::heapBytes);
        state.countReplicated(copies);
        actors.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO, ReplicatedState.REFRESH_INTERVAL, copies::refresh, actors.executionContext());
    }

    /** Does not wait for the doors: opening the logs may take long, and other nodes may need this one to locate groups. */
    private static void startCoordinators(
            Checked checked, Planes planes, MetadataImage image, BooleanSupplier portsOpen) {
        planes.tiers().registered(image);
        planes.groups().startSoon(portsOpen);
        planes.queues().startSoon(portsOpen);
        planes.features().registered(checked.data(), image);
        planes.transactions().startSoon(portsOpen);
    }

    private static void startLiveQueriesWhenCreated(ImageCache cache, ActorSystem<?> actors, NodeModules modules) {
        cache.once(
                image -> image.topic(TopicName.LIVE_QUERIES)
                        .filter(TopicImage::internal)
                        .isPresent(),
                () -> BESIDE.execute(() -> LiveQuerySharding.start(actors, modules.sql.liveQueries())));
    }

    private NodeSnapshots startSnapshots(Checked checked, Planes planes, NodeModules modules) {
        NodeSnapshots snapshots = new NodeSnapshots(new SnapshotContext(
                settings.nodeId(),
                effective,
                checked.data().path(),
                checked.cache(),
                modules.context.events(),
                modules.context.peers(planes.actors()),
                planes.tiers().store(),
                planes.tiers()::holdsClaim,
                modules.core.backups(),
                modules.mirrors.unguarded(),
                modules.sql));
        RecoveryCalls.OfNode.set(planes.actors(), snapshots);
        checked.cache().once(image -> !image.mirrors().isEmpty(), snapshots::followMirrors);
        NodeStop.at(planes.actors(), Step.CLOSE_DOORS, "snapshots", () -> {
            snapshots.close();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        return snapshots;
    }

    private static void startMirrorsWhenCreated(ImageCache cache, ActorSystem<?> actors, NodeModules modules) {
        CompletableFuture<Runnable> started = new CompletableFuture<>();
        cache.once(
                image -> !image.mirrors().isEmpty(),
                () -> started.completeAsync(modules.mirrors.unguarded()::start, BESIDE));
        NodeStop.at(actors, Step.CLOSE_DOORS, "mirrors", () -> {
            started.thenAccept(Runnable::run);
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    private void openPartitions(Checked checked, Planes planes, MetadataImage image, MovedLogs moved) {
        CompletionStage<Integer> open = planes.partitions().open(image);
        if (planes.partitions().servesWhileOpening(image)) {
            LOG.info("this node has many replicas, and serves while it opens them");
            planes.catchUp().awaitLogs(open);
            open.thenAcceptAsync(count -> allOpened(checked, planes, moved, count), BESIDE)
                    .whenComplete((noted, failure) -> {
                        if (failure == null) LOG.info("all replicas are open");
                        else LOG.warn("all replicas are open, but the next start will not know it", failure);
                    });
        } else {
            allOpened(checked, planes, moved, steps.awaitOpen(open));
        }
    }

    private void allOpened(Checked checked, Planes planes, MovedLogs moved, int count) {
        if (planes.logs().isRecovered()) checked.notes().logsAreWhole();
        MetadataImage image = checked.cache().image();
        BESIDE.execute(() -> StrayLogs.clear(
                planes.logs(), settings.nodeId(), image, planes.control().link(), moved));
        BESIDE.execute(() -> flushEarlierWrites(planes.logs(), checked.notes()));
        LOG.debug("{} partitions are open", count);
    }

    private void startMetrics(
            Checked checked, Planes planes, NodeModules modules, List<Door.Open> doors, Reporter snapshots) {
        ActorSystem<?> actors = planes.actors();
        ControlPlane control = planes.control();
        List<Reporter> reporters = new ArrayList<>();
        for (Door.Open door : doors) reporters.addAll(door.metrics());
        reporters.add(planes.events().metrics());
        reporters.add(planes.schemas());
        reporters.add(planes.tiers());
        reporters.add(planes.tables());
        reporters.add(snapshots);
        reporters.add(modules.sql::metrics);
        reporters.add(modules.mirrors.unguarded()::metrics);
        reporters.add(new JournalMetrics(
                control.quorum()::latest, checked.data().path().resolve(StartPlan.JOURNAL_FOLDER)));
        reporters.add(new RaftMetrics(settings.nodeId(), actors, control.quorum()::latest, checked.cache()));
        reporters.add(new MemoryMetrics(NodeMemory.of(actors)));
        NodeStop.at(actors, Step.CLOSE_DOORS, "metrics", modules.core.monitor().start(actors, reporters));
    }

    private PartitionPlane partitions(
            ActorSystem<?> actors,
            NodeLogs logs,
            ClusterEvents events,
            ImageCache cache,
            Replication replication,
            ProcessNotes ofThisProcess,
            Supplier<TransactionAccess> coordinators,
            Supplier<LedgerAccess> ledger,
            TierPlane tiers,
            TablePlane tables,
            QueuePlane queues) {
        PartitionContext context = new PartitionContext(
                settings.nodeId(),
                new SegmentLogs(logs),
                live,
                PartitionSettings.from(effective, settings.flushBeforeAck() ? Durability.DISK : Durability.PAGE_CACHE),
                new PartitionRegistry(tables::heldFrom),
                events,
                clock,
                replication,
                ofThisProcess,
                coordinators,
                tiers,
                claim -> ledger.get().ask(claim));
        FolderPlane.watch(
                logs,
                context.settings().reopenInterval(),
                settings.nodeId(),
                events,
                ofThisProcess,
                new HungDisk(settings.nodeId(), effective.getDuration("akkord.disk-timeout"), cache, events));
        PartitionPlane partitions = PartitionPlane.start(actors, settings, context, cache, queues);
        KeyFilters filters = KeyFilters.start(logs::openLogs, effective);
        NodeStop.at(actors, Step.DRAIN_DOORS, "filters of keys", () -> {
            filters.close();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        NodeStop.at(actors, Step.CLOSE_PARTITIONS, "partitions", () -> partitions
                .close()
                .handle((closed, late) -> {
                    if (late != null) LOG.warn("not every partition has closed in time: {}", StartSteps.reason(late));
                    // A log that was never opened may still have an earlier process's records only in the page cache.
                    boolean allFlushed = partitions.hasOpenedAll() || ofThisProcess.beganWithAllFlushed();
                    return closeLogs(logs, late == null && allFlushed);
                }));
        unowned = null;
        return partitions;
    }

    /** Closes the logs that are still open, and records a clean stop if all partitions closed in time. */
    private Done closeLogs(NodeLogs logs, boolean allClosed) {
        try {
            logs.close();
            if (allClosed && notes != null) notes.endedWell();
            return Done.getInstance();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Flushes the previous process's writes. The node serves meanwhile. */
    private static void flushEarlierWrites(NodeLogs logs, ProcessNotes ofThisProcess) {
        if (!ofThisProcess.awaitsDisk()) return;
        try {
            if (logs.forceAll()) ofThisProcess.isOnDisk();
        } catch (IOException e) {
            LOG.warn("not all that an earlier process has written is on the disk", e);
        }
    }

    private ActorSystem<?> actorSystem(Addresses addresses, NodeSecurity security) {
        try {
            BootstrapSetup setup = BootstrapSetup.create().withClassloader(LibraryDefaults.loader());

            return ActorSystem.create(
                    Behaviors.empty(),
                    SYSTEM_NAME,
                    PortSecurity.akkaSetup(security, setup, AkkaConfig.of(settings, addresses, effective))
                            .and(new NodeMemory.StateSetup(state)));
        } catch (RuntimeException e) {
            throw new StartFailedException("the actor system did not start: " + e.getMessage(), e);
        }
    }

    private NodeImage self(Addresses addresses, KafkaListeners listeners, String incarnation) {
        return new NodeImage(
                        settings.nodeId(),
                        incarnation,
                        settings.advertisedHost(),
                        listeners.interBrokerPort(),
                        addresses.grpcPort(),
                        addresses.clusterPort(),
                        settings.rack(),
                        Version.TEXT,
                        NodeStatus.UP)
                .withListeners(listeners.registered())
                .withMinInsyncReplicas(broker.minInsyncReplicas());
    }

    private void closeUnowned(CompletableFuture<NodeLogs> logs) {
        try {
            logs.thenAccept(opened -> closeLogs(opened, true)).join();
        } catch (CompletionException failed) {
            LOG.warn("the log did not open and close: {}", StartSteps.reason(failed));
        }
    }

    private void undo() {
        if (system != null) NodeStop.run(system);
        if (unowned != null) closeUnowned(unowned);
        if (folders != null) folders.close();
    }
}
