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

/** What all links of a node share: its event loop, its name, its knowledge of the cluster, a way to connect. */
final class FetchEnvironment {

    static final short FETCH_VERSION = 18;

    /**
     * The fetch itself says how much is wanted. A single batch that is larger comes nevertheless, as large as its topic
     * allows: an answer that were refused for its size would be asked for again for ever.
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

    /** What the controller calls this process; -1 before it has registered. */
    long nodeEpoch() {
        NodeImage self = node(nodeId);
        return self == null ? -1 : self.epoch();
    }

    /** Whether this node is leaving, and its replica does not count any more: who takes over has enough to do. */
    boolean isDoneWith(TopicPartition partition) {
        MetadataImage image = metadata.image();
        NodeImage self = image.nodes().get(nodeId);
        if (self == null || self.status() != NodeStatus.LEAVING) return false;
        return image.partition(partition)
                .filter(known -> known.inSyncReplicas().contains(nodeId))
                .isEmpty();
    }

    /** The others that are in sync and up, unless this node is leaving: one of them leads when the present leader does not. */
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

    /** @param done told the open connection, or why there is none; in the event loop */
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
