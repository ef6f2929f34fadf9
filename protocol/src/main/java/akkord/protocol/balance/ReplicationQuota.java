package akkord.protocol.balance;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** One of Kafka's two replication throttles (KIP-73) as it holds for one node in one image: the rate, and which replicas share it. Any thread. */
public final class ReplicationQuota {
    private final MetadataImage image;
    private final int node;
    private final String replicasKey;
    private final String rateKey;
    private final long bytesPerSecond;
    private final Map<String, Set<String>> listsByTopic = new ConcurrentHashMap<>();

    private ReplicationQuota(String side, MetadataImage image, int node, long ofFile) {
        this.image = image;
        this.node = node;
        this.replicasKey = side + ".replication.throttled.replicas";
        this.rateKey = side + ".replication.throttled.rate";
        String set = image.nodeConfig().getOrDefault(node, Map.of()).get(rateKey);
        if (set == null)
            set = image.nodeConfig()
                    .getOrDefault(LiveSettings.ALL_NODES, Map.of())
                    .get(rateKey);
        this.bytesPerSecond = set == null ? ofFile : Long.parseLong(set.trim());
    }

    /** @param ofFile the rate in the node's configuration file */
    public static ReplicationQuota ofLeader(MetadataImage image, int node, long ofFile) {
        return new ReplicationQuota("leader", image, node, ofFile);
    }

    /** @param ofFile the rate in the node's configuration file */
    public static ReplicationQuota ofFollower(MetadataImage image, int node, long ofFile) {
        return new ReplicationQuota("follower", image, node, ofFile);
    }

    @SuppressWarnings("ReferenceEquality") // images are replaced whole, and large
    public boolean isOf(MetadataImage other) {
        return image == other;
    }

    /** The name of the setting. */
    public String rateKey() {
        return rateKey;
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    /**
     * Whether replication to {@code follower} is throttled. An in-sync follower never is, since producers would wait
     * for it.
     */
    public boolean throttles(TopicPartition partition, int follower) {
        if (bytesPerSecond == Long.MAX_VALUE) return false;
        PartitionImage known = image.partition(partition).orElse(null);
        if (known == null || known.inSyncReplicas().contains(follower)) return false;
        Set<String> list = listsByTopic.computeIfAbsent(partition.topic(), this::list);
        return list.contains("*") || list.contains(partition.partition() + ":" + node);
    }

    private Set<String> list(String topic) {
        String text = image.topic(topic).orElseThrow().config().getOrDefault(replicasKey, "");
        return Arrays.stream(text.split(",")).map(String::trim).collect(Collectors.toSet());
    }
}
