package akkord.protocol.door.kafka.replica;

import akkord.protocol.balance.ReplicationQuota;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.quota.TokenBucket;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Enforces {@code follower.replication.throttled.rate}: a node's throttled followers fetch in turn, across all leaders.
 * A portion is charged when it is requested, so that many followers do not start with a burst, and corrected when the
 * response arrives. Event loop only.
 */
final class FollowerThrottle {
    private final EventLoop loop;
    private final int nodeId;
    private final MetadataCache metadata;
    private final long rateOfFile;
    private final int partitionBytesMax;
    private final TokenBucket bucket = TokenBucket.inPortions(System.nanoTime());
    private final Map<FollowedPartition, LeaderLink> waiting = new LinkedHashMap<>();
    private ReplicationQuota quota;
    private boolean scheduled;

    FollowerThrottle(EventLoop loop, int nodeId, MetadataCache metadata, long rateOfFile, int partitionBytesMax) {
        this.loop = loop;
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.rateOfFile = rateOfFile;
        this.partitionBytesMax = partitionBytesMax;
        this.quota = ReplicationQuota.ofFollower(MetadataImage.EMPTY, nodeId, rateOfFile);
    }

    /** Lets {@code link} fetch for the follower, now or when its turn comes. */
    void admit(FollowedPartition follower, LeaderLink link) {
        if (isThrottled(follower)) {
            waiting.put(follower, link);
            if (!scheduled) admitInTurn();
        } else {
            forget(follower);
            follower.setPortion(0);
            link.askNow(follower);
        }
    }

    void forget(FollowedPartition follower) {
        if (!waiting.isEmpty()) waiting.remove(follower);
    }

    void answered(FollowedPartition follower, PartitionData data) {
        follower.setLeadersHighWatermark(
                data.errorCode() == Errors.NONE.code() ? data.highWatermark() : Long.MAX_VALUE);
        if (follower.portion() == 0) return;
        bucket.take(data.records() == null ? 0 : data.records().sizeInBytes());
        bucket.grant(follower.takePrepaid(), 0);
    }

    /** A follower that has caught up is not throttled, because its next fetch brings it in sync. */
    private boolean isThrottled(FollowedPartition follower) {
        MetadataImage image = metadata.image();
        if (!quota.isOf(image)) quota = ReplicationQuota.ofFollower(image, nodeId, rateOfFile);
        return quota.throttles(follower.partition(), nodeId) && follower.isBehind();
    }

    /** Admits waiting followers in order. Those that are no longer throttled skip the queue. */
    private void admitInTurn() {
        long waitNanos = 0;
        for (var all = waiting.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<FollowedPartition, LeaderLink> next = all.next();
            FollowedPartition follower = next.getKey();
            int portion = 0;
            if (isThrottled(follower)) {
                if (waitNanos == 0) waitNanos = bucket.waitNanos(quota.bytesPerSecond(), System.nanoTime());
                if (waitNanos > 0) continue;
                portion = Math.min(partitionBytesMax, TokenBucket.portion(quota.bytesPerSecond()));
            }
            bucket.take(portion);
            follower.setPortion(portion);
            next.getValue().askNow(follower);
            all.remove();
        }
        scheduled = waitNanos > 0;
        if (scheduled) loop.schedule(this::admitInTurn, waitNanos, TimeUnit.NANOSECONDS);
    }
}
