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
 * Limits how fast this node's leaders send to out-of-sync followers. Kafka's throttle is one bucket for the node. Each
 * of the balancer's copies gets a share of the rate of the busier of its two nodes. All leaders compute the shares from
 * the metadata, so a node's total inbound rate is limited too. Thread-safe.
 */
final class LeaderThrottle {
    private final FetchContext context;
    private final TokenBucket bucket = TokenBucket.inPortions(System.nanoTime());
    private volatile @Nullable Rates rates;

    /**
     * The rates for one metadata image.
     *
     * @param sending the number of balancer copies from this node
     * @param receiving the number of balancer copies to each node, from any node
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

    /** The bucket for {@code leader.replication.throttled.rate}. */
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
