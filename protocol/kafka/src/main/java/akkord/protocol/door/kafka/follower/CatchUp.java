package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.quota.TokenBucket;

/**
 * Throttles one out-of-sync follower of one partition: decides when it gets records next, and how many bytes. Runs on
 * its session's event loop.
 */
final class CatchUp {
    /** The most credit that log growth can add to the bucket. */
    private static final long SAVED_BYTES_MAX = 16 << 20;

    private final LeaderThrottle throttle;
    private final int follower;
    private final TokenBucket copyBucket;
    private boolean underQuota;
    private boolean balancing;
    private long logBytes = Long.MAX_VALUE;
    private long endWhenLastSent = Long.MAX_VALUE;
    private long notBeforeNanos;

    CatchUp(LeaderThrottle throttle, int follower, long nowNanos) {
        this.throttle = throttle;
        this.follower = follower;
        this.copyBucket = TokenBucket.inPortions(nowNanos);
        this.notBeforeNanos = nowNanos;
    }

    /** The bytes that may be sent now; 0 until {@link #waitNanos} has passed. */
    int allowance(
            MetadataImage image,
            PartitionImage partition,
            Leaders.Found.Leader leader,
            long fetchOffset,
            long nowNanos) {
        LeaderThrottle.Rates rates = throttle.rates(image);
        underQuota = rates.quota().throttles(leader.view().partition(), follower);
        balancing = partition.balancing() && partition.addingReplicas().contains(follower);
        notBeforeNanos = nowNanos;
        // The follower has reached the previous log end. If throttled further, it would never reach the high
        // watermark.
        if (fetchOffset >= Math.min(endWhenLastSent, leader.view().logEndOffset())) return Integer.MAX_VALUE;
        int bytes = Integer.MAX_VALUE;
        if (underQuota) bytes = portion(throttle.bucket(), rates.quota().bytesPerSecond(), nowNanos);
        if (balancing && bytes > 0) {
            long written = grantGrowth(leader.log().sizeBytes());
            int portion = portion(copyBucket, rates.ofCopyTo(follower), nowNanos);
            bytes = portion == 0 ? 0 : (int) Math.min(bytes, portion + written);
        }
        return bytes;
    }

    /**
     * Credits the log's growth to the bucket. The rate then limits how fast the lag shrinks, so a partition that is
     * written faster than the rate still finishes moving.
     */
    private long grantGrowth(long logBytesNow) {
        long written = Math.max(0, logBytesNow - logBytes);
        logBytes = logBytesNow;
        copyBucket.grant(written, SAVED_BYTES_MAX);
        return written;
    }

    private int portion(TokenBucket bucket, long bytesPerSecond, long nowNanos) {
        long waitNanos = bucket.waitNanos(bytesPerSecond, nowNanos);
        notBeforeNanos = nowNanos + waitNanos;
        return waitNanos > 0 ? 0 : TokenBucket.portion(bytesPerSecond);
    }

    /** The remaining throttle time; 0 or less if none. */
    long waitNanos(long nowNanos) {
        return notBeforeNanos - nowNanos;
    }

    /** Charges the bytes to the throttles that apply. Returns whether any did. */
    boolean sent(long bytes, long logEndOffset) {
        if (bytes == 0) return false;
        endWhenLastSent = logEndOffset;
        if (underQuota) throttle.bucket().take(bytes);
        if (balancing) copyBucket.take(bytes);
        return underQuota || balancing;
    }
}
