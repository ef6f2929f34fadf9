package akkord.sharding.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akkord.actors.partition.replication.BatchedChannel;
import akkord.actors.partition.replication.Replication;
import akkord.protocol.call.NodeCalls;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.door.kafka.peer.KafkaCallLinks;
import akkord.protocol.door.kafka.replica.KafkaReplicaFetchers;
import akkord.protocol.door.kafka.replica.ReplicaFetchSettings;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.sharding.node.NodeStop.Step;
import com.typesafe.config.Config;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects this node's partitions to other nodes: fetching from leaders, making short calls, and sending requests to the controller. */
final class ReplicaPlane implements ControllerAccess {

    private static final int PROCESSORS_PER_CALL_LOOP = 2;

    private final KafkaReplicaFetchers fetchers;
    private final KafkaCallLinks calls;
    private final Replication replication;
    private volatile @Nullable ControllerAccess controller;

    ReplicaPlane(
            ActorSystem<?> system,
            int nodeId,
            Config effective,
            BrokerSettings broker,
            MetadataCache cache,
            ListenerSecurity interBroker) {
        ReplicaFetchSettings fetching = ReplicaFetchSettings.of(effective, broker);
        calls = new KafkaCallLinks(
                new KafkaCallLinks.Settings(
                        fetching.transport(),
                        Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_CALL_LOOP),
                        fetching.connectTimeout()),
                nodeId,
                interBroker);
        NodeCalls.of(system).use(calls);
        NodeStop.at(system, Step.STOP_CONTROLLER, "short calls", calls::close);
        fetchers = new KafkaReplicaFetchers(fetching, nodeId, cache, interBroker, NodeMemory.of(system));
        NodeStop.at(system, Step.DRAIN_DOORS, "replica fetchers", fetchers::close);
        BatchedChannel channel = new BatchedChannel(
                nodeId,
                () -> epoch(cache, nodeId),
                member -> isUp(cache, member),
                this,
                effective.getInt("akkord.controller.changes-per-request-max"));
        replication = new Replication(fetchers, channel);
    }

    Replication replication() {
        return replication;
    }

    void disconnect(InetAddress abandoned) {
        fetchers.disconnect(abandoned);
        calls.disconnect(abandoned);
    }

    void imageChanged() {
        fetchers.imageChanged();
    }

    /**
     * Sets the controller link. Partitions are created before it exists, and lead only after the controller has
     * responded.
     */
    void connect(ControllerAccess access) {
        controller = access;
    }

    @Override
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
        ControllerAccess access = controller;
        return access == null
                ? CompletableFuture.failedFuture(new IllegalStateException("this node knows no controller yet"))
                : access.ask(command);
    }

    private static boolean isUp(MetadataCache cache, InSyncMember member) {
        NodeImage node = cache.image().nodes().get(member.node());
        return node != null && node.status() == NodeStatus.UP;
    }

    private static long epoch(MetadataCache cache, int nodeId) {
        NodeImage self = cache.image().nodes().get(nodeId);
        return self == null ? -1 : self.epoch();
    }
}
