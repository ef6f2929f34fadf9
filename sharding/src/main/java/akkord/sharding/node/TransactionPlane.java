package akkord.sharding.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akkord.actors.transaction.TransactionContext;
import akkord.actors.transaction.TransactionCoordinator;
import akkord.actors.transaction.TransactionDirectory;
import akkord.actors.transaction.TransactionSettings;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ProducerIds;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import akkord.sharding.group.FirstUse;
import akkord.sharding.group.GroupWatch;
import akkord.sharding.group.RegionStart;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.transaction.MarkerSender;
import akkord.sharding.transaction.MarkerWriter;
import akkord.sharding.transaction.TransactionLink;
import akkord.sharding.transaction.TransactionSharding;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transaction coordinators on this node, and access to those on all nodes. Only the marker writer starts with the
 * node; the rest starts on the first request, or shortly after the node has started.
 */
final class TransactionPlane {

    private static final String LEFT_OPEN_MILLIS = "transaction.abort.timed.out.transaction.cleanup.interval.ms";
    private static final String SWEEP_MILLIS = "transaction.remove.expired.transaction.cleanup.interval.ms";

    /**
     * The delay before a failed coordinator is woken: long enough for the journal to elect a leader (the usual cause),
     * and for the shard to notice that the coordinator has stopped.
     */
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(TransactionPlane.class);

    private final ActorSystem<?> system;
    private final BrokerSettings broker;
    private final Config config;
    private final Dependencies inside;
    private final MarkerWriter markers;
    private final FirstUse regions = new FirstUse(this::startRegions);
    private final TransactionLink link;
    /** A steady clock, so that transactions do not time out when the machine's clock is set. */
    private final LongSupplier clock = SteadyTime::millis;

    /** The coordinators' dependencies on their node. */
    record Dependencies(
            int nodeId,
            LocalPartitions partitions,
            MetadataCache metadata,
            ControllerAccess controller,
            GroupAccess groups,
            ClusterEvents events) {}

    TransactionPlane(ActorSystem<?> system, BrokerSettings broker, Config effective, Dependencies inside) {
        this.system = system;
        this.broker = broker;
        this.config = effective.getConfig("akkord.transaction");
        this.inside = inside;
        this.markers = new MarkerWriter(inside.partitions(), inside.metadata());
        this.link = new TransactionLink(system, config.getDuration("answer-timeout"), regions);
        system.systemActorOf(markers.receive(), MarkerWriter.NAME, Props.empty());
        NodeStop.at(system, Step.CLOSE_DOORS, "requests of transactions", () -> {
            link.stop();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    TransactionAccess access() {
        return link;
    }

    /**
     * Starts the regions even without a request, because other nodes need them: the oldest node allocates all shards.
     */
    void startSoon(BooleanSupplier portsOpen) {
        RegionStart.schedule(system, config.getDuration("start-after"), portsOpen, () -> regions.begin()
                .exceptionally(failure -> {
                    LOG.warn("transactions cannot be coordinated here: {}", failure.toString());
                    return null;
                }));
    }

    private void startRegions() {
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent())
            throw new IllegalStateException("the node stops");
        TransactionSettings settings = TransactionSettings.from(config);
        MarkerSender.Dependencies dependencies = new MarkerSender.Dependencies(
                inside.metadata(), new JournalPeers(system)::addressOf, inside.groups(), inside.controller());
        TransactionContext context = new TransactionContext(
                inside.nodeId(),
                settings.limits(broker),
                settings,
                inside.events(),
                clock,
                new ProducerIds(inside.nodeId(), inside.controller())::next,
                new MarkerSender(
                        system,
                        inside.nodeId(),
                        markers,
                        dependencies,
                        Duration.ofMillis(settings.markers().answerMillis())),
                link::tellDirectory,
                this::wake,
                this::wakeLater);
        TransactionSharding.start(
                system,
                (id, passivate) -> TransactionCoordinator.create(context, id, passivate),
                id -> TransactionDirectory.create(id, settings, this::wake));
        system.systemActorOf(
                GroupWatch.create(
                        () -> link.wakeDue(clock.getAsLong()),
                        Duration.ofMillis(broker.number(SWEEP_MILLIS)),
                        this::nodeLost),
                "transaction-watch",
                Props.empty());
        // repeated, because no directory can start while the journal is unavailable
        system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        Duration.ofMillis(broker.number(LEFT_OPEN_MILLIS)),
                        link::startDirectories,
                        system.executionContext());
    }

    private void wake(String transactionalId) {
        link.wake(transactionalId, clock.getAsLong());
    }

    private void wakeLater(String transactionalId) {
        system.scheduler().scheduleOnce(AFTER_A_FAILURE, () -> wake(transactionalId), system.executionContext());
    }

    /** Wakes the coordinators, so that the lost node's open transactions resume elsewhere without a client request. */
    private void nodeLost() {
        link.nodeLost();
        link.wakeDue(clock.getAsLong());
    }
}
