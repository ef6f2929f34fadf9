package akkord.protocol.door.kafka.fetch;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a consumer read from an in-sync follower in its rack (KIP-392). The leader names the follower. The follower gives no final
 * error: when it cannot serve, NOT_LEADER_OR_FOLLOWER sends the consumer back to the leader.
 *
 * @param rack the consumer's {@code client.rack}; not empty
 * @param listener on which the consumer is connected
 */
record NearReplicas(FetchContext context, String rack, String listener) {

    static final int NONE = -1;

    /** The follower to which a leader sends a consumer at {@code offset}, or {@link #NONE}. */
    int preferred(Leaders.Found.Leader leader, long offset) {
        MetadataImage image = context.metadata().image();
        if (!context.settings().selectsReplicasByRack()) return NONE;
        PartitionView view = leader.view();
        // A follower that lacks the offset would send the consumer back, again and again.
        long start = Math.max(view.localStartOffset(), leader.partition().followersStartOffset());
        PartitionImage partition = image.partition(view.partition()).orElse(null);
        if (partition == null || offset < start || offset > view.highWatermark() || isNear(image, context.nodeId()))
            return NONE;
        List<Integer> near = partition.replicas().stream()
                .filter(node -> partition.inSyncReplicas().contains(node) && isNear(image, node))
                .toList();
        return near.isEmpty() ? NONE : near.get(view.partition().partition() % near.size());
    }

    /** This node's replica if it may serve the consumer as a follower; otherwise null. */
    Leaders.Found.@Nullable Leader follower(PartitionKey key, int epoch) {
        MetadataImage image = context.metadata().image();
        String topic = topic(image, key);
        if (topic == null || !isNear(image, context.nodeId())) return null;
        TopicPartition name = new TopicPartition(topic, key.partition());
        LocalPartition local = context.partitions().find(name);
        PartitionImage partition = image.partition(name).orElse(null);
        if (local == null || partition == null) return null;
        PartitionView view = local.view();
        LogReader log = view.log();
        boolean isCurrent = view.role() == PartitionView.Role.FOLLOWER
                && view.leaderEpoch() == partition.leaderEpoch()
                && (epoch == Leaders.ANY_EPOCH || epoch == view.leaderEpoch())
                && topic.equals(image.topicNames().get(view.topicId()));
        boolean isInSync = partition.hasLeader()
                && partition.leader() != context.nodeId()
                && partition.inSyncReplicas().contains(context.nodeId())
                // A node that is cut off does not learn that it has left the in-sync replicas.
                && !local.lease().hasExpired(view);
        return log != null && isCurrent && isInSync ? new Leaders.Found.Leader(local, view, log) : null;
    }

    /**
     * The leader, if this node may have been the consumer's follower; otherwise {@link #NONE}. An error alone does not move librdkafka
     * off a follower while the leader stays the same, so the response also names the leader as the preferred replica.
     */
    int leaderToReturnTo(PartitionKey key) {
        MetadataImage image = context.metadata().image();
        String topic = topic(image, key);
        if (topic == null || !context.settings().selectsReplicasByRack() || !isInRack(image, context.nodeId()))
            return NONE;
        return image.partition(new TopicPartition(topic, key.partition()))
                .filter(partition -> partition.hasLeader() && partition.leader() != context.nodeId())
                .map(PartitionImage::leader)
                .orElse(NONE);
    }

    private static @Nullable String topic(MetadataImage image, PartitionKey key) {
        return key.topic().isEmpty() ? image.topicNames().get(key.id()) : key.topic();
    }

    private boolean isInRack(MetadataImage image, int nodeId) {
        NodeImage node = image.nodes().get(nodeId);
        return node != null && rack.equals(node.rack());
    }

    private boolean isNear(MetadataImage image, int nodeId) {
        NodeImage node = image.nodes().get(nodeId);
        return node != null
                && node.status() == NodeStatus.UP
                && rack.equals(node.rack())
                && node.listener(listener).isPresent();
    }
}
