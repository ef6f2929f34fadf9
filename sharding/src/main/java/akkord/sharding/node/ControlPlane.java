package akkord.sharding.node;

import akka.Done;
import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.pattern.StatusReply;
import akkord.actors.controller.MetadataApplier;
import akkord.actors.controller.shell.Controller;
import akkord.actors.controller.shell.ControllerContext;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.controller.ControllerHost;
import akkord.sharding.controller.ControllerLink;
import akkord.sharding.controller.QuorumView;
import akkord.sharding.metadata.ImageCache;
import akkord.sharding.metadata.MetadataFeed;
import akkord.sharding.node.JournalPlane.JournalLeader;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's part of the control plane: the controller while the node leads the journal, the link to the controller,
 * and the metadata image.
 */
final class ControlPlane {

    private final Cluster cluster;
    private final NodeSettings settings;
    private final ControllerLink link;
    private final ImageCache cache;
    private final QuorumView quorum;
    private final ActorRef<ControllerHost.Command> host;

    private ControlPlane(
            Cluster cluster,
            NodeSettings settings,
            ControllerLink link,
            ImageCache cache,
            QuorumView quorum,
            ActorRef<ControllerHost.Command> host) {
        this.cluster = cluster;
        this.settings = settings;
        this.link = link;
        this.cache = cache;
        this.quorum = quorum;
        this.host = host;
    }

    /** @param imageListener called with every new image after it is in the cache */
    static ControlPlane start(
            ActorSystem<?> system,
            NodeSettings settings,
            BrokerSettings broker,
            ClusterEvents events,
            ImageCache cache,
            Consumer<MetadataImage> imageListener) {
        NodeSettings.Bounds bounds = settings.bounds();
        ControllerLink link = new ControllerLink(
                system, bounds.controllerAskTimeout(), bounds.controllerWaitingMax(), bounds.controllerAskedMax());
        ControllerContext context = new ControllerContext(settings.nodeId(), broker, events);
        QuorumView quorum = new QuorumView(() -> JournalPlane.quorum(system));
        ActorRef<ControllerHost.Command> host = system.systemActorOf(
                ControllerHost.create(
                        settings.nodeId(),
                        link,
                        () -> cache.image().version(),
                        quorum,
                        () -> Controller.create(context),
                        new ControllerHost.Waits(
                                bounds.controllerRestartBackoff(), bounds.controllerAnnounceInterval())),
                ControllerHost.NAME,
                Props.empty());
        ActorRef<MetadataFeed.Command> feed = system.systemActorOf(
                MetadataFeed.create(
                        settings.nodeId(), cache, MetadataApplier::apply, imageListener, bounds.subscribeRetry()),
                "metadata-feed",
                Props.empty());
        link.listen(controller -> feed.tell(new MetadataFeed.ControllerFound(controller)));
        link.listenToVersions(version -> feed.tell(new MetadataFeed.VersionAnnounced(version)));
        return new ControlPlane(Cluster.get(system), settings, link, cache, quorum, host);
    }

    /** Stops the controller if it runs here. */
    CompletionStage<Done> stop() {
        CompletableFuture<Done> stopped = new CompletableFuture<>();
        host.tell(new ControllerHost.Stop(stopped));
        return stopped;
    }

    ControllerLink link() {
        return link;
    }

    /** The journal's quorum. */
    QuorumView quorum() {
        return quorum;
    }

    /** Reports a node that does not respond to this one. */
    void suspected(int nodeId) {
        host.tell(new ControllerHost.Suspected(nodeId));
    }

    /** Called by the journal whenever this node begins or ceases to lead it. */
    void journalLeadership(JournalLeader leader) {
        host.tell(new ControllerHost.JournalLeadership(leader.here(), leader.term()));
    }

    /**
     * Registers the node with the controller, retrying if the controller moves. Completes with the image that shows it.
     *
     * @return fails with {@link akka.pattern.StatusReply.ErrorMessage} if the cluster refuses the node
     */
    CompletionStage<MetadataImage> register(NodeImage node, @Nullable String expectedClusterId) {
        Duration atMost = settings.bounds().startStepTimeout();
        return register(
                node,
                replyTo -> new RegisterNode(node, expectedClusterId, replyTo),
                System.nanoTime() + atMost.toNanos());
    }

    private CompletionStage<MetadataImage> register(
            NodeImage node, Function<ActorRef<StatusReply<String>>, ControllerCommand> command, long deadlineNanos) {
        return link.ask(command)
                .handle((reply, failure) -> {
                    Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
                    if (failure != null)
                        return left.toNanos() > 1
                                ? register(node, command, deadlineNanos)
                                : CompletableFuture.<MetadataImage>failedFuture(failure);
                    if (reply.isError())
                        return formerIsReportedDown(node, left)
                                .thenCompose(wasUp -> wasUp
                                        ? register(node, command, deadlineNanos)
                                        : CompletableFuture.failedFuture(reply.getError()));
                    return cache.await(image -> isShown(image, node), left);
                })
                .thenCompose(next -> next);
    }

    /**
     * Reports this node's previous process as down. After a restart of all nodes the controller still records it as up,
     * and would treat this node at a new address as a duplicate id.
     *
     * @return false if there is no such process, or it is a cluster member
     */
    private CompletionStage<Boolean> formerIsReportedDown(NodeImage node, Duration atMost) {
        return cache.await(image -> !image.nodes().isEmpty(), atMost).thenCompose(image -> {
            NodeImage former = image.nodes().get(node.id());
            if (former == null || former.status() != NodeStatus.UP || isMember(former))
                return CompletableFuture.completedFuture(false);
            return link.<StatusReply<Done>>ask(replyTo ->
                            new ReportNodeStatus(former.id(), former.incarnation(), NodeStatus.DOWN, 0, replyTo))
                    // ignore a failure: the registration is retried, which repeats the report
                    .handle((told, failure) -> true);
        });
    }

    private boolean isMember(NodeImage node) {
        for (Member member : cluster.state().getMembers()) {
            Address address = member.address();
            boolean isThere = address.getHost().equals(Optional.of(HostPort.bracketed(node.host())))
                    && address.getPort().equals(Optional.of(node.clusterPort()));
            if (isThere && !member.status().equals(MemberStatus.down())) return true;
        }
        return false;
    }

    /** Whether {@code node} is registered there, and not another process of it. */
    static boolean isShown(MetadataImage image, NodeImage node) {
        NodeImage shown = image.nodes().get(node.id());
        return shown != null && shown.incarnation().equals(node.incarnation());
    }
}
