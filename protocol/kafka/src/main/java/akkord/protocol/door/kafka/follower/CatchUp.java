package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.quota.TokenBucket;

/** One follower of one partition while it is not in sync: when it is sent records next, and how many. Event loop of its session. */
final class CatchUp {
    /** Of what was written meanwhile, so much may be saved up and sent without a wait. */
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

    /** How many bytes may be sent now; 0: none before {@link #waitNanos} is over. */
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
        // it has all there was a moment ago: with a wait before each fetch it would never reach the high watermark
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

    /** The rate is that at which the lag shrinks: a partition that is written faster than that is moved all the same. */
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

    /** 0 or less: it does not wait. */
    long waitNanos(long nowNanos) {
        return notBeforeNanos - nowNanos;
    }

    /** Returns whether a throttle has counted them. */
    boolean sent(long bytes, long logEndOffset) {
        if (bytes == 0) return false;
        endWhenLastSent = logEndOffset;
        if (underQuota) throttle.bucket().take(bytes);
        if (balancing) copyBucket.take(bytes);
        return underQuota || balancing;
    }
}
