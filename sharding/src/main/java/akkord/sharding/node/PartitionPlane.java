package akkord.sharding.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akkord.actors.partition.Compactor;
import akkord.actors.partition.LogHousekeeping;
import akkord.actors.partition.Partition;
import akkord.actors.partition.PartitionContext;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionCommand.CutOff;
import akkord.protocol.partition.PartitionCommand.StopWithShard;
import akkord.sharding.allocation.PartitionSharding;
import akkord.sharding.allocation.ReplicaId;
import akkord.sharding.reconcile.Reconciliation;
import akkord.sharding.reconcile.RequestedPartitions;
import akkord.sharding.retention.TopicBudgets;
import akkord.sharding.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition replicas of this node: their entity type, their reconciliation with the metadata, and their shutdown.
 */
final class PartitionPlane {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionPlane.class);

    private final NodeSettings settings;
    private final PartitionContext context;
    private final ActorRef<Reconciliation.Command> reconciliation;
    private final Compactor compactor;
    private final CompletableFuture<Integer> open = new CompletableFuture<>();

    private PartitionPlane(
            NodeSettings settings,
            PartitionContext context,
            ActorRef<Reconciliation.Command> reconciliation,
            Compactor compactor) {
        this.settings = settings;
        this.context = context;
        this.reconciliation = reconciliation;
        this.compactor = compactor;
    }

    static PartitionPlane start(
            ActorSystem<?> system,
            NodeSettings settings,
            PartitionContext context,
            MetadataCache cache,
            QueuePlane queues) {
        ActorRef<ShardingEnvelope<PartitionCommand>> region = PartitionSharding.start(
                system, replica -> replica(context, cache, replica), Partition.dispatcher(), StopWithShard.STOP);
        RequestedPartitions requested =
                new RequestedPartitions(settings.bounds().reconcileRequestedMax());
        context.registry().whenOneIsMissed(requested::add);
        ActorRef<Reconciliation.Command> reconciliation = system.systemActorOf(
                Reconciliation.create(
                        settings.nodeId(),
                        settings.bounds().reconcileInFlightMax(),
                        context.brokerSettings().file().minInsyncReplicas(),
                        region,
                        context.registry(),
                        requested,
                        settings.bounds().reconcileRetry()),
                "reconciliation",
                Props.empty());
        context.registry().whenOneOpens(() -> reconciliation.tell(Reconciliation.ReplicaOpened.OPENED));
        system.systemActorOf(LogHousekeeping.create(context), "log-housekeeping", Partition.dispatcher());
        system.systemActorOf(
                TopicBudgets.create(
                        new TopicBudgets.Node(
                                settings.nodeId(), context.registry(), cache, new JournalPeers(system)::addressOf),
                        Duration.ofMillis(context.brokerSettings().now().retentionCheckIntervalMillis())),
                TopicBudgets.NAME,
                Partition.dispatcher());
        Compactor compactor =
                Compactor.start(context, () -> BackupHolds.of(system).allowCompaction(), queues::unsettled);
        return new PartitionPlane(settings, context, reconciliation, compactor);
    }

    /**
     * Looks up the topic's name in the metadata: the replica id has only the topic id, but the log is stored by name.
     */
    private static Behavior<PartitionCommand> replica(
            PartitionContext context, MetadataCache cache, ReplicaId replica) {
        return cache.image()
                .topic(replica.topicId())
                .map(topic -> Partition.create(context, new TopicPartition(topic.name(), replica.partition())))
                .orElseGet(() -> ofDeletedTopic(replica));
    }

    /**
     * A stand-in for the replica of a deleted topic. It still confirms a Close, which a recreation of the topic waits
     * for.
     */
    static Behavior<PartitionCommand> ofDeletedTopic(ReplicaId replica) {
        return Behaviors.receiveMessage(command -> {
            LOG.debug("a message for {} came after its topic was deleted", replica.entityId());
            if (command instanceof Close close) close.replyTo().send(PartitionCommand.Closed.CLOSED);
            return Behaviors.stopped();
        });
    }

    LocalPartitions local() {
        return context.registry();
    }

    void imageChanged(MetadataImage image) {
        context.nodeConfigChanged(image.nodeConfig());
        reconciliation.tell(new Reconciliation.ImageChanged(image));
    }

    /** Completes with the number of replicas that {@code image} gives this node, when all of them are open or offline. */
    CompletionStage<Integer> open(MetadataImage image) {
        reconciliation.tell(new Reconciliation.AwaitOpen(image.version(), open));
        return open.whenComplete((count, never) -> context.registry().whenOneIsMissed(partition -> {}));
    }

    /** Whether {@link #open} has completed, so that closing the replicas flushes every log. */
    boolean hasOpenedAll() {
        return open.isDone();
    }

    /** Whether {@code image} gives this node so many replicas that it serves clients while it opens them. */
    boolean servesWhileOpening(MetadataImage image) {
        long replicas = image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.replicas().contains(settings.nodeId()))
                .count();
        return replicas > settings.bounds().startAwaitedReplicasMax();
    }

    void useLease(LeaderLease lease) {
        context.registry().useLease(lease);
    }

    /** See {@link CutOff}. */
    void cutOff(boolean now) {
        context.registry().cutOff(now);
    }

    boolean isCutOff() {
        return context.registry().isCutOff();
    }

    /** Stops reconciling and closes every replica, all at once. Fails with a timeout when one does not answer. */
    CompletionStage<Void> close() {
        reconciliation.tell(Reconciliation.Stop.STOP);
        compactor.close();
        List<CompletableFuture<PartitionCommand.Closed>> closed = new ArrayList<>();
        for (LocalPartition partition : context.registry().all()) {
            CompletableFuture<PartitionCommand.Closed> reply = new CompletableFuture<>();
            closed.add(reply);
            partition.actor().tell(new Close(false, reply::complete));
        }
        return CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new))
                .orTimeout(settings.bounds().closeTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }
}
