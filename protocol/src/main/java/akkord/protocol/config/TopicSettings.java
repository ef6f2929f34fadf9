package akkord.protocol.config;

import org.jspecify.annotations.Nullable;

/**
 * The effective settings of one topic on one node: the topic's own over the node's defaults, from {@link
 * TopicConfigSchema#resolve}. Sizes are in bytes, times in milliseconds.
 *
 * @param retentionMillis -1: forever
 * @param retentionBytes per partition; negative: no limit
 * @param maxMessageBytes of one batch as sent
 * @param compressionLevel on the scale of the codec that {@code compressionType} names; 0 for one without levels
 * @param maxDecompressedRecordBytes of one record, where the broker decompresses
 * @param minInsyncReplicas may be {@link MinInSync#UNSET}, except in a replica's assignment
 * @param isQueue whether the topic stores a durable queue
 * @param durability null if the node's applies
 */
public record TopicSettings(
        int segmentBytes,
        long segmentMillis,
        long segmentJitterMillis,
        int segmentIndexBytes,
        int indexIntervalBytes,
        long retentionMillis,
        long retentionBytes,
        int maxMessageBytes,
        TimestampType timestampType,
        long timestampBeforeMaxMillis,
        long timestampAfterMaxMillis,
        TopicCompression compressionType,
        int compressionLevel,
        int maxDecompressedRecordBytes,
        int minInsyncReplicas,
        CleanupPolicy cleanupPolicy,
        boolean uncleanLeaderElection,
        long flushMessages,
        long flushMillis,
        long fileDeleteDelayMillis,
        boolean preallocate,
        Compaction compaction,
        Tiering tiering,
        boolean isQueue,
        @Nullable Durability durability) {

    /** The setting that defines a queue. */
    public static final String QUEUE_KEY = "akkord.queue";

    /** Names the mirror in the assignment of a partition that it copies. It is no setting. */
    public static final String MIRRORING_KEY = "akkord.mirror";

    /** For a topic that is neither tiered nor a queue. */
    public TopicSettings(
            int segmentBytes,
            long segmentMillis,
            long segmentJitterMillis,
            int segmentIndexBytes,
            int indexIntervalBytes,
            long retentionMillis,
            long retentionBytes,
            int maxMessageBytes,
            TimestampType timestampType,
            long timestampBeforeMaxMillis,
            long timestampAfterMaxMillis,
            TopicCompression compressionType,
            int compressionLevel,
            int maxDecompressedRecordBytes,
            int minInsyncReplicas,
            CleanupPolicy cleanupPolicy,
            boolean uncleanLeaderElection,
            long flushMessages,
            long flushMillis,
            long fileDeleteDelayMillis,
            boolean preallocate,
            Compaction compaction) {
        this(
                segmentBytes,
                segmentMillis,
                segmentJitterMillis,
                segmentIndexBytes,
                indexIntervalBytes,
                retentionMillis,
                retentionBytes,
                maxMessageBytes,
                timestampType,
                timestampBeforeMaxMillis,
                timestampAfterMaxMillis,
                compressionType,
                compressionLevel,
                maxDecompressedRecordBytes,
                minInsyncReplicas,
                cleanupPolicy,
                uncleanLeaderElection,
                flushMessages,
                flushMillis,
                fileDeleteDelayMillis,
                preallocate,
                compaction,
                Tiering.OFF,
                false,
                null);
    }

    /**
     * Whether closed segments go to the object store, and how much of them stays on the nodes' disks.
     *
     * @param localRetentionMillis negative: no limit
     * @param localRetentionBytes per partition; negative: no limit
     */
    public record Tiering(boolean enabled, boolean uploads, long localRetentionMillis, long localRetentionBytes) {
        public static final Tiering OFF = new Tiering(false, false, -1, -1);
    }

    /**
     * When and how a compacted topic is compacted.
     *
     * @param minCleanableDirtyRatio 0 to 1
     */
    public record Compaction(
            long deleteRetentionMillis, long minLagMillis, long maxLagMillis, double minCleanableDirtyRatio) {}
}
