package akkord.sharding.failover;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.PartitionView;
import akkord.sharding.failover.PeerEvidence.Verdict;
import akkord.sharding.metadata.ImageLease;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The lease of this node's partition leaders and metadata. The {@link FailureReporter} renews it by {@link LeaseRules}; any thread reads it. */
public final class NodeLease implements LeaderLease, ImageLease {

    private static final long FOR_EVER = Long.MAX_VALUE;

    private final MetadataCache metadata;
    private final long leaseMillis;
    private final long expiryMillis;
    private final LongSupplier clockMillis;
    private final Set<Integer> gone = ConcurrentHashMap.newKeySet();
    private volatile long confirmedMillis = FOR_EVER;

    public NodeLease(MetadataCache metadata, FailoverSettings settings) {
        this(metadata, settings, PeerWatch::nowMillis);
    }

    NodeLease(MetadataCache metadata, FailoverSettings settings, LongSupplier clockMillis) {
        this.metadata = metadata;
        this.leaseMillis = settings.lease().toMillis();
        this.expiryMillis = settings.lease().plus(settings.pulseInterval()).toMillis();
        this.clockMillis = clockMillis;
    }

    void renew(OptionalLong confirmedAtMillis) {
        confirmedMillis = confirmedAtMillis.orElse(FOR_EVER);
    }

    void judged(int nodeId, Verdict verdict) {
        if (verdict == Verdict.GONE) gone.add(nodeId);
        else gone.remove(nodeId);
    }

    @Override
    public boolean holds() {
        return !isOlderThan(leaseMillis);
    }

    @Override
    public Duration duration() {
        return Duration.ofMillis(leaseMillis);
    }

    @Override
    public boolean isGone(int nodeId) {
        return gone.contains(nodeId);
    }

    @Override
    public boolean confirms(PartitionView view) {
        // Read the lease before the image: the lease is valid for the image that the node had at its renewal.
        boolean isValid = holds();
        PartitionImage decided = decided(view);
        if (decided == null) return isValid;
        // A replica learns its new role some time after the node has the image.
        return decided.leaderEpoch() <= view.leaderEpoch() && (isValid || isOnlyReplica(decided));
    }

    @Override
    public boolean hasExpired(PartitionView view) {
        boolean isOver = isOlderThan(expiryMillis);
        PartitionImage decided = decided(view);
        if (decided == null) return isOver;
        // The image that renews the lease after a pause may name a successor, of which the replica learns later.
        boolean isReplaced = decided.leaderEpoch() > view.leaderEpoch() && decided.leader() != view.leader();
        return isReplaced || (isOver && !isOnlyReplica(decided));
    }

    private boolean isOlderThan(long millis) {
        long confirmed = confirmedMillis;
        return confirmed != FOR_EVER && clockMillis.getAsLong() - confirmed > millis;
    }

    private @Nullable PartitionImage decided(PartitionView view) {
        return metadata.image().partition(view.partition()).orElse(null);
    }

    private static boolean isOnlyReplica(PartitionImage partition) {
        return partition.replicas().size() == 1;
    }
}
