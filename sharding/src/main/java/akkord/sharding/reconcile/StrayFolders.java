package akkord.sharding.reconcile;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The decision about a log folder that no replica of this node has opened. It is deleted only if the cluster knows why it
 * is not needed. The operator decides about the rest, so that a loss of metadata does not also delete the records.
 */
public enum StrayFolders {
    /** Its topic was deleted while this node was away. */
    DELETE,
    /** The partition is on other nodes. The folder is deleted once their leader shows that it has the records. */
    MOVED,
    /** The cluster does not know its topic, or not the epochs of its records. */
    KEEP,
    /** The partition is assigned to this node, and a replica will open the folder. */
    ASSIGNED;

    /**
     * @param topic the id of the topic whose records the folder holds; null if unknown
     * @param lastEpoch the leader epoch of its last records; -1 if unknown
     * @param deleted the topics that the controller knows to be deleted
     */
    public static StrayFolders of(
            TopicPartition partition,
            @Nullable TopicId topic,
            int lastEpoch,
            int nodeId,
            MetadataImage image,
            Set<TopicId> deleted) {
        if (topic == null) return KEEP;
        if (deleted.contains(topic)) return DELETE;
        return image.topic(topic)
                .map(known -> of(known, partition.partition(), lastEpoch, nodeId))
                .orElse(KEEP);
    }

    /**
     * A move away from this node begins a new leader epoch, so a log that has the metadata's epoch or a later one is kept.
     * Restored metadata may predate the partition's move here, and this may be the only copy.
     */
    private static StrayFolders of(TopicImage topic, int partition, int lastEpoch, int nodeId) {
        if (isReplica(topic, partition, nodeId)) return ASSIGNED;
        return lastEpoch >= topic.partitions().get(partition).leaderEpoch() ? KEEP : MOVED;
    }

    private static boolean isReplica(TopicImage topic, int partition, int nodeId) {
        return partition >= topic.partitions().size()
                || topic.partitions().get(partition).replicas().contains(nodeId);
    }
}
