package akkord.protocol.partition;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metrics.Traffic;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The partition replicas of this node. Lock-free; the data path never goes through a shard region. */
public interface LocalPartitions {

    /**
     * Null when this node holds no replica of it, or has not opened it yet. A node that is still opening its replicas
     * then opens this one next.
     */
    @Nullable
    LocalPartition find(TopicPartition partition);

    /** Whether {@link #find} would return a replica. For surveys of all partitions: it has no replica opened sooner. */
    default boolean contains(TopicPartition partition) {
        return find(partition) != null;
    }

    Collection<LocalPartition> all();

    /** The traffic counters of all replicas. */
    default Traffic allTraffic() {
        return new Traffic();
    }
}
