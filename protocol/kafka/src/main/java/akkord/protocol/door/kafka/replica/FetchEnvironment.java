package akkord.protocol.door.kafka.replica;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Listener;
import akkord.protocol.door.kafka.peer.PeerAddress;
import akkord.protocol.door.kafka.peer.PeerChannel;
import akkord.protocol.door.kafka.peer.PeerRequests;
import akkord.protocol.door.kafka.peer.PeerSecurity;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Shared by all leader links of a node: the event loop, the node's id, the metadata and the means to connect. */
final class FetchEnvironment {

    static final short FETCH_VERSION = 18;

    /**
     * No limit. The fetch sets its own, but a single larger batch is still sent, up to its topic's maximum. A response
     * refused for its size would be requested again forever.
     */
    private static final int ANSWER_BYTES_MAX = Integer.MAX_VALUE;

    private final ReplicaFetchSettings settings;
    private final EventLoop loop;
    private final FollowerThrottle throttle;
    private final int nodeId;
    private final MetadataCache metadata;
    private final PeerSecurity security;
    private final MemoryBudget memory;

    FetchEnvironment(
            ReplicaFetchSettings settings,
            EventLoop loop,
            int nodeId,
            MetadataCache metadata,
            PeerSecurity security,
            MemoryBudget memory) {
        this.memory = memory;
        this.security = security;
        this.settings = settings;
        this.loop = loop;
        this.throttle = new FollowerThrottle(
                loop, nodeId, metadata, settings.throttledBytesPerSecond(), settings.partitionBytesMax());
        this.nodeId = nodeId;
        this.metadata = metadata;
    }

    ReplicaFetchSettings settings() {
        return settings;
    }

    MemoryBudget memory() {
        return memory;
    }

    FollowerThrottle throttle() {
        return throttle;
    }

    EventLoop loop() {
        return loop;
    }

    int nodeId() {
        return nodeId;
    }

    /** The epoch that the controller assigned to this process; -1 before it has registered. */
    long nodeEpoch() {
        NodeImage self = node(nodeId);
        return self == null ? -1 : self.epoch();
    }

    /** Whether this node is leaving and its replica is out of sync. It then stops fetching, to spare the new leader. */
    boolean isDoneWith(TopicPartition partition) {
        MetadataImage image = metadata.image();
        NodeImage self = image.nodes().get(nodeId);
        if (self == null || self.status() != NodeStatus.LEAVING) return false;
        return image.partition(partition)
                .filter(known -> known.inSyncReplicas().contains(nodeId))
                .isEmpty();
    }

    /** The possible next leaders: the other nodes that are up and in sync. Empty unless this node is up. */
    Set<Integer> mayLead(Collection<TopicPartition> partitions) {
        MetadataImage image = metadata.image();
        if (!isUp(image, nodeId)) return Set.of();
        return partitions.stream()
                .flatMap(partition -> image.partition(partition).stream())
                .flatMap(partition -> partition.inSyncReplicas().stream())
                .filter(node -> node != nodeId && isUp(image, node))
                .collect(Collectors.toSet());
    }

    private static boolean isUp(MetadataImage image, int id) {
        NodeImage node = image.nodes().get(id);
        return node != null && node.status() == NodeStatus.UP;
    }

    @Nullable
    NodeImage node(int id) {
        return metadata.image().nodes().get(id);
    }

    /** @param done receives the open connection or the failure, on the event loop */
    void connect(
            NodeImage node,
            PeerChannel.Listener listener,
            BiConsumer<@Nullable PeerChannel, @Nullable Throwable> done) {
        PeerAddress.of(node, security, settings.transport(), settings.connectTimeout(), settings.receiveBufferBytes())
                .connect(
                        loop,
                        security,
                        new PeerRequests(
                                ApiKeys.FETCH, FETCH_VERSION, Listener.FOLLOWERS_CLIENT_ID + nodeId, ANSWER_BYTES_MAX),
                        listener,
                        done);
    }
}
