package akkord.protocol.quota;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.security.Caller;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaKind;
import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import java.net.InetAddress;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks the quota usage of one node's clients, across all doors. Thread-safe; never blocks. */
public final class QuotaLedger {
    /** For a door without quotas. */
    public static final QuotaLedger NONE =
            new QuotaLedger(() -> MetadataImage.EMPTY, () -> BrokerSettings.DEFAULTS, 0, () -> 0);

    private static final double NANOS_PER_PERCENT = 1e7;
    /** The estimated size of an account and its bucket, without the names. */
    private static final int ACCOUNT_BYTES = 250;

    private final Supplier<MetadataImage> image;
    private final Supplier<BrokerSettings> settings;
    private final LongSupplier clockNanos;
    private final Supplier<ConcurrentMap<Account, TokenBucket>> buckets;
    private final TokenBucket allConnections;
    private final Semaphore waitingRoom;
    private final long windowNanos;
    private final double burstSeconds;
    private final double mutationBurstSeconds;

    private record Account(QuotaKind kind, QuotaEntity holder) {}

    /**
     * @param image supplies the current metadata
     * @param memoryBytesMax limits the accounts, since clients choose their ids freely; the least recently used are
     *     evicted
     */
    public QuotaLedger(
            Supplier<MetadataImage> image,
            Supplier<BrokerSettings> settings,
            long memoryBytesMax,
            LongSupplier clockNanos) {
        this.image = image;
        this.settings = settings;
        this.clockNanos = clockNanos;
        BrokerSettings broker = settings.get();
        int windowSeconds = broker.integer("quota.window.size.seconds");
        windowNanos = TimeUnit.SECONDS.toNanos(windowSeconds);
        // the newest of Kafka's windows has only just begun
        burstSeconds = (double) windowSeconds * Math.max(1, broker.integer("quota.window.num") - 1);
        mutationBurstSeconds = (double) broker.integer("controller.quota.window.size.seconds")
                * broker.integer("controller.quota.window.num");
        waitingRoom = new Semaphore((int) Math.min(Integer.MAX_VALUE, memoryBytesMax));
        allConnections = new TokenBucket(windowSeconds, clockNanos.getAsLong());
        buckets = Suppliers.memoize(() -> CacheBuilder.newBuilder()
                .maximumWeight(memoryBytesMax)
                .weigher((Account account, TokenBucket bucket) ->
                        ACCOUNT_BYTES + 2 * account.holder().toString().length())
                .<Account, TokenBucket>build()
                .asMap());
    }

    /** Whether anything has to be measured for this caller: not for nodes, and not in a cluster without quotas. */
    public boolean concerns(Caller caller) {
        return !quotas().isEmpty() && !caller.node();
    }

    /**
     * Records a client's usage.
     *
     * @param amount bytes, partitions or thread nanoseconds, depending on the kind; 0 only queries
     * @return how long the client must be throttled, in nanoseconds
     */
    public long use(Caller caller, String clientId, QuotaKind kind, long amount) {
        QuotaShare share = share(caller, clientId, kind);
        if (share == null) return 0;
        long now = clockNanos.getAsLong();
        TokenBucket bucket = bucket(kind, share, now);
        if (kind != QuotaKind.REQUEST_PERCENTAGE) return bucket.use((double) amount, share.limit(), now);
        // KIP-124: one GC pause must not throttle a client for minutes.
        return Math.min(windowNanos, bucket.use(amount / NANOS_PER_PERCENT, share.limit(), now));
    }

    /**
     * The most that one fetch should bring: what is left of the quota, or a small portion. A pause is as long as the fetches of all who
     * share the quota take together, and must stay below the time-outs of sessions and locks.
     */
    public int fetchBytesMax(Caller caller, String clientId) {
        QuotaShare share = share(caller, clientId, QuotaKind.CONSUMER_BYTE_RATE);
        if (share == null) return Integer.MAX_VALUE;
        long now = clockNanos.getAsLong();
        double left = bucket(QuotaKind.CONSUMER_BYTE_RATE, share, now).left(share.limit(), now);
        return (int) Math.max(TokenBucket.portion((long) share.limit()), left);
    }

    /**
     * Counts a new connection against the quota of its address and against {@code max.connection.creation.rate}
     * (KIP-612).
     *
     * @return how long to wait before reading from it, in nanoseconds; empty if it is so far above a limit that it must
     *     be closed
     */
    public OptionalLong connect(InetAddress address) {
        long now = clockNanos.getAsLong();
        OptionalLong own = connectAmongNodes(address);
        int ofAll = settings.get().integer("max.connection.creation.rate");
        if (own.isEmpty() || ofAll == Integer.MAX_VALUE) return own;
        // At least one per second, as in Kafka, so that an operator can still connect to raise the limit.
        OptionalLong all =
                allConnections.useWithin(TimeUnit.SECONDS.toNanos((long) burstSeconds), 1, Math.max(1, ofAll), now);
        return all.isEmpty() ? all : OptionalLong.of(Math.max(own.getAsLong(), all.getAsLong()));
    }

    /**
     * Like {@link #connect}, for a listener reserved for nodes. Ignores the node-wide rate, or clients could lock
     * followers out.
     */
    public OptionalLong connectAmongNodes(InetAddress address) {
        QuotaShare share = QuotaShare.ofAddress(quotas(), address);
        if (share == null) return OptionalLong.of(0);
        long now = clockNanos.getAsLong();
        return bucket(QuotaKind.CONNECTION_CREATION_RATE, share, now).useWithin(windowNanos, 1, share.limit(), now);
    }

    /** A permit for each byte of the requests that wait out a pause in memory. */
    public Semaphore waitingRoom() {
        return waitingRoom;
    }

    public PartitionCounts partitionCounts() {
        return new PartitionCounts(image.get(), settings.get());
    }

    private Map<QuotaEntity, ClientQuota> quotas() {
        return image.get().security().quotas();
    }

    private @Nullable QuotaShare share(Caller caller, String clientId, QuotaKind kind) {
        return concerns(caller) ? QuotaShare.ofClient(quotas(), kind, caller.name(), clientId) : null;
    }

    private TokenBucket bucket(QuotaKind kind, QuotaShare share, long nowNanos) {
        Account account = new Account(kind, share.sharedBy());
        // without the lock that computing takes
        TokenBucket known = buckets.get().get(account);
        if (known != null) return known;
        double seconds =
                switch (kind) {
                    case CONTROLLER_MUTATION_RATE -> mutationBurstSeconds;
                    case CONNECTION_CREATION_RATE -> (double) TimeUnit.NANOSECONDS.toSeconds(windowNanos);
                    case PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE, REQUEST_PERCENTAGE -> burstSeconds;
                };
        return buckets.get().computeIfAbsent(account, unknown -> new TokenBucket(seconds, nowNanos));
    }
}
