package akkord.sharding.node;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akkord.actors.exchange.PersistentTopology;
import akkord.actors.queue.QueueContext;
import akkord.actors.queue.QueueSettings;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.queue.keeper.UnsettledOffsets;
import akkord.protocol.services.queue.durable.DurableQueues;
import akkord.protocol.services.queue.wiring.QueueServices;
import akkord.sharding.group.FirstUse;
import akkord.sharding.group.GroupWatch;
import akkord.sharding.group.RegionStart;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.queue.KeeperLink;
import akkord.sharding.queue.KeeperSharding;
import akkord.sharding.queue.KeeperSweep;
import com.google.common.base.Suppliers;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keepers of durable queues on this node, and access to those on all nodes. Nothing starts until the metadata has a queue; then it
 * starts on every node, because the oldest one allocates the shards.
 */
final class QueuePlane {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePlane.class);
    private static final Duration START_CHECK_INTERVAL = Duration.ofMillis(100);

    private final ActorSystem<?> system;
    private final Config config;
    private final MetadataCache metadata;
    private final FirstUse region = new FirstUse(this::startRegion);
    private final Supplier<KeeperLink> link;
    private final CompletableFuture<Wiring> wiring = new CompletableFuture<>();
    private final int nodeId;
    private volatile boolean isInUse;
    private volatile boolean mayHost;

    /** As of the last image; empty unless this node has the controller. Guarded by this. */
    private Set<String> servingProcesses = Set.of();

    private record Wiring(ControllerAccess controller, QueueServices services) {}

    QueuePlane(ActorSystem<?> system, Config effective, MetadataCache metadata, int nodeId) {
        this.nodeId = nodeId;
        this.system = system;
        this.config = effective.getConfig("akkord.queue");
        this.metadata = metadata;
        this.link = Suppliers.memoize(() -> new KeeperLink(system, config.getDuration("answer-timeout"), region));
        NodeStop.at(system, Step.CLOSE_PARTITIONS, "queues", this::stop);
    }

    KeeperAccess access() {
        return (queue, request) -> link.get().ask(queue, request);
    }

    /** Asks a queue's keeper which messages compaction must keep. */
    CompletionStage<UnsettledOffsets> unsettled(TopicId queue) {
        return UnsettledOffsets.read(access(), queue);
    }

    void connect(ControllerAccess controller, CompletionStage<QueueServices> services) {
        services.thenAccept(built -> wiring.complete(new Wiring(controller, built)));
    }

    /** Called with each image that lists this process. */
    void imageChanged(MetadataImage image) {
        forwardIfNobodyMay(image);
        if (!isInUse && !hasQueue(image)) return;
        isInUse = true;
        hostIfNeeded();
        queues().thenAccept(DurableQueues::imageChanged);
    }

    /** Lets the node take keepers once it serves. A keeper that moved here during the start would pause its queue on all nodes. */
    void startSoon(BooleanSupplier portsOpen) {
        RegionStart.schedule(system, START_CHECK_INTERVAL, portsOpen, () -> {
            mayHost = true;
            hostIfNeeded();
        });
    }

    private void hostIfNeeded() {
        if (!isInUse || !mayHost) return;
        region.begin().exceptionally(failure -> {
            LOG.warn("durable queues cannot be kept here: {}", failure.toString());
            return null;
        });
    }

    /**
     * One of the nodes that use exchanges forwards the bound topics. After a start or a failure there may be none, so the controller's node
     * steps in if the cluster has ever used exchanges.
     */
    private synchronized void forwardIfNobodyMay(MetadataImage image) {
        Set<String> before = servingProcesses;
        servingProcesses = image.controllerNode() != nodeId
                ? Set.of()
                : image.nodes().values().stream()
                        .filter(node -> node.status() == NodeStatus.UP)
                        .map(NodeImage::incarnation)
                        .collect(Collectors.toSet());
        if (servingProcesses.isEmpty() || servingProcesses.equals(before)) return;
        wiring.thenAcceptAsync(
                wired -> {
                    if (ReplicatedJournal.get(system).keptIds().contains(PersistentTopology.PERSISTENCE_ID))
                        wired.services.forwardBoundTopics();
                },
                system.executionContext());
    }

    private static boolean hasQueue(MetadataImage image) {
        for (TopicImage topic : image.topics().values()) if (topic.config().containsKey(QueueConfig.KEY)) return true;
        return false;
    }

    private CompletionStage<DurableQueues> queues() {
        return wiring.thenApply(wired -> wired.services.durableQueues());
    }

    private void startRegion() {
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent())
            throw new IllegalStateException("the node stops");
        KeeperSharding.start(
                system,
                new QueueContext(
                        QueueSettings.from(config),
                        metadata::image,
                        System::currentTimeMillis,
                        () -> queues().thenApply(DurableQueues::chores)));
        system.systemActorOf(
                GroupWatch.create(this::sweep, config.getDuration("sweep-interval"), link.get()::nodeLost),
                "queue-watch",
                Props.empty());
    }

    private void sweep() {
        wiring.thenAcceptAsync(
                wired -> new KeeperSweep(ReplicatedJournal.get(system)::keptIds, metadata, wired.controller, link.get())
                        .run(),
                system.executionContext());
    }

    private CompletionStage<?> stop() {
        if (!isInUse || !wiring.isDone()) return CompletableFuture.completedFuture(null);
        return queues().thenCompose(DurableQueues::stop).thenRun(link.get()::stop);
    }
}
