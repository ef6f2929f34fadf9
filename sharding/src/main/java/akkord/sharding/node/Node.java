package akkord.sharding.node;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.net.ListenerUrl;
import akkord.protocol.services.node.DoorRow;
import akkord.sharding.data.DataFolders;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A node that serves. Made by {@link #start}, ended by {@link #stop}; it may also end by itself. */
public final class Node {

    private final NodeSettings settings;
    private final Addresses addresses;
    private final DataFolders folders;
    private final ActorSystem<?> system;

    Node(NodeSettings settings, Addresses addresses, DataFolders folders, ActorSystem<?> system) {
        this.settings = settings;
        this.addresses = addresses;
        this.folders = folders;
        this.system = system;
    }

    /**
     * Starts every part of a node and returns when it serves.
     *
     * @param effective all layers of the configuration
     * @throws StartFailedException with a sentence for a person; everything that had been started is stopped
     * @throws akkord.sharding.data.DataFolderException if the data folder cannot be used by this node
     */
    public static Node start(NodeSettings settings, BrokerSettings broker, Config effective) {
        return start(settings, broker, effective, Clock.systemUTC());
    }

    /** Starts a node with the given clock, which it uses for records, events and the skew check when joining. */
    public static Node start(NodeSettings settings, BrokerSettings broker, Config effective, Clock clock) {
        return start(settings, broker, effective, clock, List.of());
    }

    /** The same. @param moreDoors are opened beside the doors of the node's own table */
    public static Node start(
            NodeSettings settings, BrokerSettings broker, Config effective, Clock clock, List<DoorRow> moreDoors) {
        return NodeStart.run(settings, broker, effective, clock, moreDoors);
    }

    /** The one line that says that the node serves, and where. */
    public String readyLine(Duration sinceStart) {
        String host = HostPort.bracketed(settings.advertisedHost());
        StringBuilder optional = new StringBuilder();
        addresses.optionalPorts().forEach((protocol, urls) -> {
            for (ListenerUrl url : urls)
                optional.append(", " + protocol.key() + " " + (url.isLikeGrpc() ? host + ":" + url.port() : url));
        });
        return "akkord: node " + settings.nodeId() + " ready, grpc " + host + ":" + addresses.grpcPort() + ", kafka "
                + host + ":" + addresses.kafkaPort() + ", cluster " + host + ":" + addresses.clusterPort() + optional
                + ", data "
                + folders.path() + ", started in "
                + sinceStart.toMillis() + " ms";
    }

    public int grpcPort() {
        return addresses.grpcPort();
    }

    public int kafkaPort() {
        return addresses.kafkaPort();
    }

    public int clusterPort() {
        return addresses.clusterPort();
    }

    /**
     * Lets another node lead the journal and run the controller, as this one does by itself when it stops.
     *
     * @return false: that node does not vote in the journal yet
     * @throws java.util.concurrent.CompletionException if it did not take over in time
     */
    public boolean handOverController(int successor) {
        ReplicatedJournal journal = ReplicatedJournal.get(system);
        if (!journal.voters().contains(successor)) return false;
        journal.handOver(successor).toCompletableFuture().join();
        return true;
    }

    /** Stops serving, closes every partition, leaves the cluster and lets go of the data folders. Waits for it. */
    public void stop() {
        NodeStop.run(system);
        folders.close();
    }

    /** Completes when the node has ended, whether it was stopped or the cluster has removed it. */
    public CompletionStage<Void> ended() {
        return system.getWhenTerminated().thenApply(done -> null);
    }

    /** Whether the node was downed: it was unreachable for too long, or it left a cluster that did not work. */
    boolean wasRemoved() {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(reason -> reason.equals(CoordinatedShutdown.clusterDowningReason()))
                .isPresent();
    }

    /** For tests: downs the node as if it had been unreachable. */
    void remove() {
        MembershipPlane.leaveAtOnce(system);
    }

    /** The node's settings, with the ports actually bound. */
    NodeSettings settings() {
        return settings.withPorts(
                addresses.kafkaPort(), addresses.grpcPort(), addresses.clusterPort(), addresses.optionalPorts());
    }
}
