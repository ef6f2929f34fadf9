package akkord.protocol.door.kafka.follower;

import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.balance.ReplicationQuota;
import akkord.protocol.door.kafka.fetch.FetchContext;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.quota.TokenBucket;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How fast this node's leaders send to followers that are not in sync. Kafka's throttle is one bucket for the node. Each copy of the
 * balancer has a share of the rate of the busier of its two nodes, which every leader reads from the image: so what a node receives
 * from all leaders is bounded, too. Any thread.
 */
final class LeaderThrottle {
    private final FetchContext context;
    private final TokenBucket bucket = TokenBucket.inPortions(System.nanoTime());
    private volatile @Nullable Rates rates;

    /**
     * As of one image.
     *
     * @param sending copies of the balancer from this node
     * @param receiving the same to each node, from any
     */
    record Rates(ReplicationQuota quota, BalanceSettings balance, int sending, Map<Integer, Integer> receiving) {
        long ofCopyTo(int follower) {
            if (balance.paused()) return 0;
            return Math.max(1, balance.bytesPerSecond() / Math.max(sending, receiving.getOrDefault(follower, 1)));
        }
    }

    LeaderThrottle(FetchContext context) {
        this.context = context;
    }

    /** Of {@code leader.replication.throttled.rate}. */
    TokenBucket bucket() {
        return bucket;
    }

    Rates rates(MetadataImage image) {
        Rates known = rates;
        if (known == null || !known.quota().isOf(image)) {
            known = read(image);
            rates = known;
        }
        return known;
    }

    private Rates read(MetadataImage image) {
        int sending = 0;
        Map<Integer, Integer> receiving = new HashMap<>();
        for (TopicImage topic : image.topics().values())
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.balancing()) continue;
                for (int node : partition.copyingReplicas()) {
                    receiving.merge(node, 1, Integer::sum);
                    if (partition.leader() == context.nodeId()) sending++;
                }
            }
        long ofFile = context.settings().number("leader.replication.throttled.rate");
        return new Rates(
                ReplicationQuota.ofLeader(image, context.nodeId(), ofFile),
                BalanceSettings.of(context.settings(), image.nodeConfig()),
                sending,
                receiving);
    }
}
