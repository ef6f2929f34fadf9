package akkord.sharding.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akkord.actors.partition.Partition;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.sharding.data.DataFolder;
import akkord.sharding.data.RememberedNodes;
import akkord.sharding.event.ClusterLog;
import akkord.sharding.event.EventExchange;
import akkord.sharding.failover.FailoverSettings;
import akkord.sharding.failover.FailureReporter;
import akkord.sharding.failover.NodeLease;
import akkord.sharding.failover.Pulse;
import akkord.sharding.membership.AddressWatch;
import akkord.sharding.membership.ClusterJoin;
import akkord.sharding.membership.ForgottenVotes;
import akkord.sharding.membership.Formation;
import akkord.sharding.membership.JournalVoters;
import akkord.sharding.membership.MembershipWatch;
import akkord.sharding.metadata.ImageCache;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.node.StartPlan.JournalStart;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.net.InetAddress;
import java.time.Clock;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node's cluster membership: joining, voting in the journal, failure detection and leaving. */
final class MembershipPlane {

    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final Config effective;
    private final StartPlan plan;
    private final ImageCache cache;
    private final ClusterLog events;
    private final NodesFile nodesFile;
    private final ForgottenVotes forgotten = new ForgottenVotes();
    private final ActorRef<AddressWatch.Command> addressWatch;
    /** Whether other nodes may join, which requires that the cluster's journal exists. */
    private volatile boolean takesIn;

    private volatile @Nullable ActorRef<FailureReporter.Command> failureReporter;

    MembershipPlane(
            ActorSystem<?> system,
            NodeSettings settings,
            Config effective,
            StartPlan plan,
            RememberedNodes remembered,
            ImageCache cache,
            ClusterLog events) {
        this.system = system;
        this.settings = settings;
        this.effective = effective;
        this.plan = plan;
        this.cache = cache;
        this.events = events;
        this.nodesFile = new NodesFile(settings.dataFolder(), remembered);
        this.takesIn = plan.journal() == null || !plan.journal().isBegunHere();
        this.addressWatch = system.systemActorOf(
                AddressWatch.create(
                        plan.others(), cache, effective.getDuration("akkord.failover.address-check-interval")),
                "address-watch",
                Props.empty());
    }

    /** @param disconnect called with each IP address that another node has left */
    void whenAddressIsLeft(Consumer<InetAddress> disconnect) {
        addressWatch.tell(new AddressWatch.Subscribe(disconnect));
    }

    /**
     * Completes when this node is a member, with whether it formed the cluster. Fails like {@link ClusterJoin#join}.
     */
    CompletionStage<Boolean> join(DataFolder data, Clock clock) {
        system.systemActorOf(MembershipWatch.create(events.seenByAll()), "membership-watch", Props.empty());
        EventExchange.start(system, events);
        system.systemActorOf(
                Pulse.create(settings.nodeId(), () -> cache.image().version()), Pulse.NAME, Partition.dispatcher());
        ClusterJoin.Start start =
                new ClusterJoin.Start(settings.nodeId(), plan.others(), plan.formation(), plan.votesAnew());
        ClusterJoin.LocalState local = new ClusterJoin.LocalState(
                data::clusterId,
                data::featureLevel,
                cache::image,
                JournalPlane.votes(system)::voters,
                forgotten,
                () -> takesIn,
                this::journalIsLed);
        return ClusterJoin.join(system, start, settings.joining(), clock, local);
    }

    private boolean journalIsLed() {
        return plan.journal() == null
                || ReplicatedJournal.get(system).currentLeader().isPresent();
    }

    /**
     * Completes when the journal is ready. A sole voter starts it in parallel with the join. Otherwise it starts after
     * the join, because it finds its peers among the cluster's members.
     */
    CompletionStage<?> startJournal(CompletionStage<Boolean> joined, ControlPlane control) {
        boolean atOnce = plan.formation() instanceof Formation.AtOnce;
        return atOnce
                ? startJournal(plan.journal(), control)
                : joined.thenCompose(
                        formed -> startJournal(formed ? plan.journal() : addedTo(plan.journal()), control));
    }

    /** A node that joined an existing cluster does not bootstrap a journal, so it starts without initial voters. */
    private static @Nullable JournalStart addedTo(@Nullable JournalStart journal) {
        return journal == null ? null : new JournalStart(journal.folder(), Set.of(), journal.isNew());
    }

    private CompletionStage<?> startJournal(@Nullable JournalStart journal, ControlPlane control) {
        CompletionStage<?> started =
                JournalPlane.start(system, settings, effective, journal, control::journalLeadership);
        if (plan.journal() != null)
            system.systemActorOf(
                    JournalVoters.create(
                            JournalPlane.votes(system),
                            () -> cache.image().nodes(),
                            forgotten,
                            events,
                            settings.joining().voterCheckInterval()),
                    "journal-voters",
                    Props.empty());
        return started.thenRun(() -> takesIn = true);
    }

    void imageChanged(MetadataImage image) {
        nodesFile.imageChanged(image);
        ActorRef<FailureReporter.Command> reporter = failureReporter;
        if (reporter != null) reporter.tell(FailureReporter.Notification.IMAGE_CHANGED);
    }

    /**
     * Starts failure reporting, and registers the handover for the node's stop.
     *
     * @param self this node as registered
     */
    void takePart(NodeImage self, ControlPlane control, PartitionPlane partitions) {
        ReplicatedJournal journal = ReplicatedJournal.get(system);
        FailoverSettings failover = FailoverSettings.from(effective.getConfig("akkord.failover"));
        NodeLease lease = new NodeLease(cache, failover);
        cache.useLease(lease);
        partitions.useLease(lease);
        FailureReporter.Dependencies dependencies = new FailureReporter.Dependencies(
                self,
                control.link(),
                cache,
                events,
                control::suspected,
                journal::nodeIsGone,
                partitions::cutOff,
                lease);
        ActorRef<FailureReporter.Command> started =
                system.systemActorOf(FailureReporter.create(dependencies, failover), "failureReporter", Props.empty());
        failureReporter = started;
        control.link().listen(controller -> started.tell(FailureReporter.Notification.CONTROLLER_FOUND));
        HandOver ofThisNode = new HandOver(system, self, control.link(), cache, settings.bounds());
        NodeStop.at(system, Step.HAND_OVER, "hand-over", () -> {
            started.tell(FailureReporter.Notification.STOPPING);
            // a removed node has no leadership left to hand over, and no cluster to hand it to
            return wasRemoved() ? CompletableFuture.completedFuture(Done.getInstance()) : ofThisNode.run();
        });
        NodeStop.at(
                system,
                Step.GIVE_UP_VOTE,
                "vote",
                () -> wasRemoved() ? CompletableFuture.completedFuture(Done.getInstance()) : ofThisNode.giveUpVote());
    }

    /** Downs this node without waiting for the others to agree. */
    static void leaveAtOnce(ActorSystem<?> system) {
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(new Down(cluster.selfMember().address()));
    }

    private boolean wasRemoved() {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(reason -> reason.equals(CoordinatedShutdown.clusterDowningReason()))
                .isPresent();
    }
}
