package akkord.protocol.services.common;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionView;
import org.jspecify.annotations.Nullable;

/** Finds the partitions that this node leads, and says why another one is not here. */
public final class LocalLeaders {

    private final int nodeId;
    private final LocalPartitions partitions;
    private final MetadataCache metadata;

    public LocalLeaders(int nodeId, LocalPartitions partitions, MetadataCache metadata) {
        this.nodeId = nodeId;
        this.partitions = partitions;
        this.metadata = metadata;
    }

    /** The partition if this node leads it; otherwise throws a {@link RefusedException} that names the leader. */
    public LocalPartition partition(TopicPartition partition) {
        LocalPartition local = find(partition);
        if (local == null) throw new RefusedException(whyNot(partition));
        return local;
    }

    /** As {@link #partition(TopicPartition)}, of the topic with this id and of none made later under its name. */
    public LocalPartition partition(TopicPartition partition, TopicId id) {
        if (!topic(partition.topic()).id().equals(id)) throw new RefusedException(madeAnew(partition.topic()));
        return partition(partition);
    }

    /** Null unless this node leads it. The replica of a deleted topic may still be there, and is not it. */
    public @Nullable LocalPartition find(TopicPartition partition) {
        LocalPartition local = partitions.find(partition);
        if (local == null) return null;
        PartitionView view = local.view();
        return view.role() == PartitionView.Role.LEADER && isOfPresentTopic(view) ? local : null;
    }

    /** Returns the partition's view if this node leads it and knows that the view has all committed records; otherwise null. */
    public @Nullable PartitionView confirmedView(TopicPartition partition) {
        LocalPartition local = find(partition);
        if (local == null) return null;
        PartitionView view = local.view();
        return view.role() == PartitionView.Role.LEADER
                        && view.knowsCommittedEnd()
                        && local.lease().confirms(view)
                ? view
                : null;
    }

    /** Returns this node's replica in any role, or null. */
    public @Nullable LocalPartition replica(TopicPartition partition) {
        return partitions.contains(partition) ? partitions.find(partition) : null;
    }

    /** Whether this node is to lead the partition, but has not opened its replica yet. */
    public boolean isOpening(TopicPartition partition) {
        return partitions.find(partition) == null
                && metadata.image()
                        .partition(partition)
                        .filter(known -> known.leader() == nodeId)
                        .isPresent();
    }

    /** The partition's leader if that is another, known node; otherwise null. */
    public @Nullable NodeImage elsewhere(TopicPartition partition) {
        if (find(partition) != null) return null;
        MetadataImage image = metadata.image();
        return image.partition(partition)
                .filter(known -> known.leader() != nodeId)
                .map(known -> image.nodes().get(known.leader()))
                .orElse(null);
    }

    /** Whether this node's metadata shows the same incarnation of {@code node} as the leader. */
    public boolean isLedBy(NodeImage node, TopicPartition partition) {
        MetadataImage image = metadata.image();
        NodeImage now = image.nodes().get(node.id());
        return now != null
                && now.incarnation().equals(node.incarnation())
                && image.partition(partition)
                        .filter(known -> known.leader() == node.id())
                        .isPresent();
    }

    private boolean isOfPresentTopic(PartitionView view) {
        TopicImage topic = metadata.image().topics().get(view.partition().topic());
        return topic != null && topic.id().equals(view.topicId());
    }

    private static Refusal madeAnew(String topic) {
        return new Refusal(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "topic \"" + topic + "\" was deleted and made anew: start again in the new one");
    }

    /** The topic; throws {@link RefusedException} if there is none. */
    public TopicImage topic(String name) {
        TopicImage topic = metadata.image().topics().get(name);
        if (topic != null) return topic;
        throw new RefusedException(TopicName.refusal(name)
                .orElseGet(
                        () -> new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic \"" + name + "\"")));
    }

    private Refusal whyNot(TopicPartition partition) {
        TopicImage topic = topic(partition.topic());
        int count = topic.partitions().size();
        if (partition.partition() < 0 || partition.partition() >= count)
            return new Refusal(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic \"" + topic.name() + "\" has no partition " + partition.partition() + ": it has " + count
                            + ", numbered from 0");
        LocalPartition local = partitions.find(partition);
        if (local != null && local.view().topicId().equals(topic.id())) {
            Refusal offline = local.view().offlineReason();
            if (local.view().role() == PartitionView.Role.OFFLINE && offline != null) return offline;
        }
        return elsewhere(
                partition, topic.partitions().get(partition.partition()).leader());
    }

    private Refusal elsewhere(TopicPartition partition, int leader) {
        if (leader == PartitionImage.NO_LEADER)
            return new Refusal(ErrorCode.LEADER_NOT_AVAILABLE, "partition " + partition + " has no leader now; retry");
        if (leader == nodeId)
            return new Refusal(
                    ErrorCode.LEADER_NOT_AVAILABLE, "partition " + partition + " is being opened by this node; retry");
        return new Refusal(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "partition " + partition + " is led by node " + leader + address(leader) + ", not by this node "
                        + nodeId + ": ask that one");
    }

    private String address(int node) {
        MetadataImage image = metadata.image();
        NodeImage leader = image.nodes().get(node);
        return leader == null ? "" : " at " + leader.host() + ":" + leader.grpcPort();
    }
}
