package akkord.sharding.node;

import akka.Done;
import akka.actor.BootstrapSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.partition.PartitionContext;
import akkord.actors.partition.PartitionRegistry;
import akkord.actors.partition.PartitionSettings;
import akkord.actors.partition.core.Durability;
import akkord.actors.partition.replication.Replication;
import akkord.actors.partition.storage.SegmentLogs;
import akkord.persistence.folders.NodeLogs;
import akkord.persistence.journal.JournalUnavailableException;
import akkord.persistence.log.KeyFilters;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.door.grpc.DoorContext;
import akkord.protocol.door.grpc.GrpcDoor;
import akkord.protocol.door.grpc.OpenDoor;
import akkord.protocol.door.http.HealthRoutes;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.kafka.KafkaDoor;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.memory.MemoryMetrics;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.CatchUp;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.authorization.AclAuthorizer;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.transaction.TransactionAccess;
import akkord.sharding.balance.BalanceContext;
import akkord.sharding.balance.BalancerHost;
import akkord.sharding.data.DataFolders;
import akkord.sharding.data.RememberedNodes;
import akkord.sharding.event.ClusterLog;
import akkord.sharding.membership.ClusterLostException;
import akkord.sharding.metadata.ImageCache;
import akkord.sharding.metadata.ServingCheck;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.settings.LibraryDefaults;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One start of one node. First what can refuse it (folder, ports), then everything at once: the actor
 * system, the cluster, the journal and the log. What must wait for something else is in the order below.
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
    private final Clock clock;
    private @Nullable DataFolders folders;
    private @Nullable ActorSystem<?> system;
    private @Nullable ProcessNotes notes;
    private final boolean again;
    private final StartSteps steps;

    /** Until the stop of the actor system closes it. */
    private @Nullable CompletableFuture<NodeLogs> unowned;

    /** @param again after another attempt in this process */
    private NodeStart(NodeSettings settings, BrokerSettings broker, Config effective, Clock clock, boolean again) {
        this.again = again;
        this.settings = settings;
        this.steps = new StartSteps(settings.bounds().startStepTimeout());
        this.broker = broker;
        this.live = new LiveSettings(settings.nodeId(), broker);
        this.effective = effective;
        this.clock = clock;
    }

    /** Starts a node. Where the cluster that was to take it in ends meanwhile, it begins anew: there may be another one by now. */
    static Node run(NodeSettings settings, BrokerSettings broker, Config effective, Clock clock) {
        for (boolean again = false; ; again = true) {
            try {
                return new NodeStart(settings, broker, effective, clock, again).run();
            } catch (StartFailedException e) {
                if (!isClusterLost(e)) throw e;
                LOG.warn("this node begins anew: {}", e.getMessage());
            }
        }
    }

    /** Its journal without a leader is no cluster, either: most of the others are in none, or in another one. */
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
            // whoever has nobody to say goodbye to need not wait for an answer
            if (system != null && isClusterLost(e)) MembershipPlane.leaveAtOnce(system);
            undo();
            throw e;
        }
    }

    private Node start() {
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
                PortSecurity.read(broker, effective, plan.others().isEmpty(), cache, clock);
        KafkaListeners listeners = KafkaListeners.check(settings, addresses, broker, security);
        PortSecurity.warning(security, listeners, addresses).ifPresent(LOG::warn);
        CompletableFuture<NodeLogs> logs =
                CompletableFuture.supplyAsync(() -> FolderPlane.open(data, effective, live, clock), BESIDE);
        unowned = logs;
        ActorSystem<?> actors = actorSystem(addresses, security);
        system = actors;
        PortSecurity.renewCertificates(actors, security, effective);
        NodeStop.at(actors, Step.HAND_OVER, "start", () -> {
            steps.stop(new ClusterLostException("the cluster has removed this node while it started"));
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        ClusterLog events = new ClusterLog(settings.nodeId(), settings.bounds().eventsRememberedMax(), clock);
        MembershipPlane membership = new MembershipPlane(actors, settings, effective, plan, remembered, cache, events);
        CompletionStage<Boolean> joined = membership.join(data.own(), clock);
        LOG.debug("the actor system has started");

        ReplicaPlane replicas =
                new ReplicaPlane(actors, settings.nodeId(), effective, broker, cache, security.interBroker());
        AtomicReference<TransactionAccess> coordinators = new AtomicReference<>(TransactionAccess.NONE);
        PartitionPlane partitions = partitions(
                actors,
                steps.await("opening the log", logs),
                events,
                cache,
                replicas.replication(),
                ofThisProcess,
                coordinators::get);
        NodeImage process = self(addresses, listeners, ofThisProcess.incarnation());
        FeaturePlane features = new FeaturePlane(actors, cache);
        CatchUp catchUp = new CatchUp(settings.nodeId());
        ControlPlane control = ControlPlane.start(actors, settings, broker, events, cache, image -> {
            features.imageChanged(image);
            // before it shows this process, decisions in it were made about a former one
            if (ControlPlane.isShown(image, process)) partitions.imageChanged(image);
            if (ControlPlane.isShown(image, process)) catchUp.imageChanged(image);
            replicas.imageChanged();
            membership.imageChanged(image);
        });
        replicas.connect(control.link());
        membership.whenAddressIsLeft(replicas::disconnect);
        cache.useServingCheck(ServingCheck.start(actors, settings.nodeId(), cache, partitions.local()));
        NodeStop.at(actors, Step.STOP_CONTROLLER, "controller", control::stop);
        GroupPlane groups = new GroupPlane(actors, settings.nodeId(), live, effective, events, cache, control.link());
        TransactionPlane transactions = new TransactionPlane(
                actors,
                broker,
                effective,
                new TransactionPlane.Inside(
                        settings.nodeId(), partitions.local(), cache, control.link(), groups.access(), events));
        groups.transactions(transactions.access());
        coordinators.set(transactions.access());
        CompletionStage<?> journal = membership.startJournal(joined, control);
        BalanceContext balance = new BalanceContext(
                settings.nodeId(),
                broker,
                cache,
                partitions.local(),
                logs.join(),
                control.link(),
                events,
                new JournalPeers(actors)::addressOf);
        QuotaLedger quotas = new QuotaLedger(
                cache::image, live::now, effective.getBytes("akkord.quotas.memory-max"), System::nanoTime);
        DoorContext inside = new DoorContext(
                settings.nodeId(),
                partitions.local(),
                cache,
                control.link(),
                groups.access(),
                groups.shares(),
                transactions.access(),
                events,
                live,
                logs.join(),
                Version.TEXT,
                BalancerHost.start(actors, balance),
                new DoorSecurity(security.grpc(), AclAuthorizer.of(broker, cache), quotas),
                () -> control.quorum().latest().voters());
        CompletableFuture<GrpcDoor> grpc = CompletableFuture.supplyAsync(
                () -> GrpcDoor.prepare(actors, inside, settings.host(), addresses.grpcPort()), BESIDE);
        groups.deadLetters(grpc.thenApply(GrpcDoor::deadLetters));
        CompletableFuture<KafkaDoor.Prepared> kafka = CompletableFuture.supplyAsync(
                () -> KafkaPort.prepare(
                        effective,
                        live,
                        new KafkaPort.Inside(
                                settings.nodeId(),
                                partitions.local(),
                                cache,
                                control.link(),
                                groups.access(),
                                groups.shares(),
                                transactions.access(),
                                broker,
                                logs.join(),
                                settings.controllerRole(),
                                listeners.bound(),
                                quotas,
                                NodeMemory.of(actors),
                                control.quorum()::latest)),
                BESIDE);
        steps.awaitJoined(joined);
        LOG.debug("the node is a member of the cluster");

        steps.await("starting the journal", journal);
        LOG.debug("the journal is open");
        NodeImage self = process.withRecordsId(ofThisProcess.begin());
        MetadataImage image = steps.await("registering with the controller", control.register(self, data.clusterId()));
        data.joined(image.clusterId());
        AclAuthorizer.warning(broker, image).ifPresent(LOG::warn);
        membership.takePart(self, control, partitions);
        LOG.debug("the node is registered with the controller");
        // not when the doors are open: logs may take long, and others may need this node to know where groups are
        steps.await(
                "making the first user",
                firstUser.create(control.link(), cache, settings.bounds().startStepTimeout()));
        AtomicBoolean portsOpen = new AtomicBoolean();
        groups.startSoon(portsOpen::get);
        features.registered(data, image);
        features.once(Feature.TRANSACTIONS, () -> transactions.startSoon(portsOpen::get));
        int opened = steps.awaitOpen(partitions.open(image));
        if (logs.join().isRecovered()) ofThisProcess.logsAreWhole();
        BESIDE.execute(() -> tidy(logs.join(), image, control.link(), ofThisProcess));
        LOG.debug("{} partitions are open", opened);
        IntFunction<List<StopRisk>> stopRisks = inside.stopRisks();
        KafkaDoor kafkaDoor = openDoors(
                actors,
                addresses,
                listeners,
                partitions,
                http -> HealthRoutes.ofReplication(http, catchUp, () -> stopRisks.apply(settings.nodeId())),
                steps.await("making the gRPC port", grpc),
                steps.await("making the Kafka port", kafka));
        portsOpen.set(true);
        membership.whenAddressIsLeft(kafkaDoor::disconnect);
        Reporter ofJournal =
                new JournalMetrics(control.quorum()::latest, data.path().resolve(StartPlan.JOURNAL_FOLDER));
        List<Reporter> reporters = List.of(
                kafkaDoor.newMetrics(),
                events.metrics(),
                ofJournal,
                new RaftMetrics(settings.nodeId(), actors, control.quorum()::latest, cache),
                new MemoryMetrics(NodeMemory.of(actors)));
        NodeStop.at(actors, Step.CLOSE_DOORS, "metrics", grpc.join().monitor().start(actors, reporters));
        return new Node(settings, addresses, data, actors);
    }

    private KafkaDoor openDoors(
            ActorSystem<?> actors,
            Addresses addresses,
            KafkaListeners listeners,
            PartitionPlane partitions,
            Function<HttpContext, List<Route>> probes,
            GrpcDoor grpc,
            KafkaDoor.Prepared kafka) {
        CompletionStage<OpenDoor> opening = HttpRoutes.open(
                actors, grpc, settings.advertisedHost(), addresses.grpcPort(), partitions::isCutOff, probes);
        CompletionStage<KafkaDoor> beside = KafkaPort.open(actors, kafka, listeners);
        OpenDoor door = steps.await("opening the gRPC port", opening);
        NodeStop.at(actors, Step.CLOSE_DOORS, "gRPC port", door::unbind);
        NodeStop.at(actors, Step.DRAIN_DOORS, "gRPC calls", door::drain);
        return steps.await("opening the Kafka port", beside);
    }

    private PartitionPlane partitions(
            ActorSystem<?> actors,
            NodeLogs logs,
            ClusterEvents events,
            ImageCache cache,
            Replication replication,
            ProcessNotes ofThisProcess,
            Supplier<TransactionAccess> coordinators) {
        PartitionContext context = new PartitionContext(
                settings.nodeId(),
                new SegmentLogs(logs),
                live,
                PartitionSettings.from(effective, settings.flushBeforeAck() ? Durability.DISK : Durability.PAGE_CACHE),
                new PartitionRegistry(),
                events,
                clock,
                replication,
                ofThisProcess,
                coordinators);
        FolderPlane.watch(logs, context.settings().reopenInterval(), settings.nodeId(), events, ofThisProcess);
        PartitionPlane partitions = PartitionPlane.start(actors, settings, context, cache);
        KeyFilters filters = KeyFilters.start(logs::openLogs, effective);
        NodeStop.at(actors, Step.DRAIN_DOORS, "filters of keys", () -> {
            filters.close();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        NodeStop.at(actors, Step.CLOSE_PARTITIONS, "partitions", () -> partitions
                .close()
                .handle((closed, late) -> {
                    if (late != null) LOG.warn("not every partition has closed in time: {}", StartSteps.reason(late));
                    return closeLogs(logs, late == null);
                }));
        unowned = null;
        return partitions;
    }

    /** Also closes what did not close by itself, and leaves the mark of a clean stop. */
    private Done closeLogs(NodeLogs logs, boolean allClosed) {
        try {
            logs.close();
            if (allClosed && notes != null) notes.endedWell();
            return Done.getInstance();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** What need not be done before the node serves. */
    private void tidy(NodeLogs logs, MetadataImage image, ControllerAccess controller, ProcessNotes ofThisProcess) {
        StrayLogs.clear(logs, settings.nodeId(), image, controller);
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
                    PortSecurity.akkaSetup(security, setup, AkkaConfig.of(settings, addresses, effective)));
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
                .withMinInsyncReplicas(broker.integer("min.insync.replicas"));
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
