package akkord.persistence.tier;

import akkord.persistence.log.LogBounds;
import akkord.persistence.tier.core.TierTimes;
import com.typesafe.config.Config;
import java.time.Duration;

/** The limits of tiering on one node: a part of the block {@code akkord.store}, explained in {@code reference.conf}. */
public record TierSettings(
        Duration checkInterval,
        TierTimes times,
        Duration claimInterval,
        Duration sampleInterval,
        Duration uploadWaitMax,
        Duration lagWarning,
        Duration journalTimeout,
        Duration producersTimeout,
        int uploadThreads,
        int readThreads,
        int restoreThreads,
        int readsWaitingMax,
        int chunkBytes,
        long readAheadBytes,
        long cacheBytes,
        long indexCacheBytes,
        int producersMax) {

    /** A read by time may need several chunks at once. */
    private static final int CHUNKS_IN_CACHE_MIN = 16;

    private static final int CHUNK_BYTES_MAX = 16 << 20;

    /**
     * @param config the whole configuration of the node
     * @throws IllegalArgumentException if a setting is out of range
     */
    public static TierSettings from(Config config) {
        Config store = config.getConfig("akkord.store");
        long chunkBytes = store.getBytes("chunk-size");
        long cacheBytes = store.getBytes("cache-size");
        if (chunkBytes < 1 || chunkBytes > CHUNK_BYTES_MAX)
            throw new IllegalArgumentException("akkord.store.chunk-size must be from 1 byte to 16 MiB");
        if (cacheBytes < CHUNKS_IN_CACHE_MIN * chunkBytes)
            throw new IllegalArgumentException("akkord.store.cache-size must be at least " + CHUNKS_IN_CACHE_MIN
                    + " times akkord.store.chunk-size");
        return new TierSettings(
                store.getDuration("check-interval"),
                new TierTimes(
                        store.getDuration("retry-interval").toMillis(),
                        store.getDuration("delete-delay").toMillis(),
                        store.getDuration("sweep-interval").toMillis(),
                        store.getDuration("manifest-interval").toMillis()),
                store.getDuration("claim-interval"),
                store.getDuration("sample-interval"),
                store.getDuration("upload-wait-max"),
                store.getDuration("lag-warning"),
                store.getDuration("journal-timeout"),
                store.getDuration("producers-timeout"),
                positive(store, "upload-threads"),
                positive(store, "read-threads"),
                positive(store, "restore-threads"),
                positive(store, "reads-waiting-max"),
                (int) chunkBytes,
                Math.min(store.getBytes("read-ahead"), cacheBytes / 4),
                cacheBytes,
                store.getBytes("index-cache-size"),
                LogBounds.from(config).producersMax());
    }

    private static int positive(Config store, String name) {
        if (store.getInt(name) < 1) throw new IllegalArgumentException("akkord.store." + name + " must be at least 1");
        return store.getInt(name);
    }
}
