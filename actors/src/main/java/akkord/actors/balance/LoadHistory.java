package akkord.actors.balance;

import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReplicaLoad;
import akkord.protocol.metadata.MetadataImage;
import java.util.HashMap;
import java.util.Map;

/** The load that nodes have reported: the latest sizes, and traffic as an exponentially weighted average. */
final class LoadHistory {
    private final long windowMillis;
    private final Map<PartitionId, Sums> partitions = new HashMap<>();
    private final Map<Integer, Long> capacities = new HashMap<>();

    /** Bytes and time decay at the same rate, so their ratio is correct from the first sample. */
    private record Sums(long bytes, double written, double read, double millis) {
        static final Sums NONE = new Sums(0, 0, 0, 0);
    }

    LoadHistory(long windowMillis) {
        this.windowMillis = windowMillis;
    }

    void add(Loads loads) {
        for (ReplicaLoad replica : loads.replicas()) if (replica.leads()) add(replica);
        if (loads.last()) capacities.put(loads.node(), loads.capacityBytes());
    }

    private void add(ReplicaLoad sample) {
        PartitionId id = new PartitionId(sample.topic(), sample.partition());
        Sums sums = partitions.getOrDefault(id, Sums.NONE);
        double kept = Math.exp(-sample.millis() / (double) Math.max(1, windowMillis));
        partitions.put(
                id,
                new Sums(
                        sample.bytes(),
                        sums.written() * kept + sample.written(),
                        sums.read() * kept + sample.read(),
                        sums.millis() * kept + sample.millis()));
    }

    PartitionLoad of(PartitionId id) {
        Sums sums = partitions.getOrDefault(id, Sums.NONE);
        double seconds = Math.max(1, sums.millis() / 1000);
        return new PartitionLoad(sums.bytes(), sums.written() / seconds, sums.read() / seconds);
    }

    boolean hasReported(int node) {
        return capacities.containsKey(node);
    }

    /** Unlimited until the node has reported. */
    long capacityBytes(int node) {
        return capacities.getOrDefault(node, Long.MAX_VALUE);
    }

    /** Drops topics and nodes that are not in the image. */
    void retain(MetadataImage image) {
        partitions.keySet().removeIf(id -> !image.topicNames().containsKey(id.topic()));
        capacities.keySet().retainAll(image.nodes().keySet());
    }
}
