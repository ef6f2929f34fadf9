package akkord.protocol.config;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import java.util.List;
import java.util.Map;

/** Reads {@link TopicSettings} out of a topic's overrides and a node's defaults. */
final class TopicSettingsReader {

    /** Most topics have equal settings, and each replica keeps them. */
    private static final Interner<TopicSettings> SHARED = Interners.newWeakInterner();

    private final Map<String, String> overrides;
    private final BrokerSettings node;

    TopicSettingsReader(Map<String, String> overrides, BrokerSettings node) {
        this.overrides = overrides;
        this.node = node;
    }

    TopicSettings read() {
        TopicCompression compression = TopicCompression.of(text("compression.type"));
        return SHARED.intern(new TopicSettings(
                integer("segment.bytes"),
                number("segment.ms"),
                number("segment.jitter.ms"),
                integer("segment.index.bytes"),
                integer("index.interval.bytes"),
                retention("retention.ms"),
                retention("retention.bytes"),
                integer("max.message.bytes"),
                TimestampType.of(text("message.timestamp.type")),
                number("message.timestamp.before.max.ms"),
                number("message.timestamp.after.max.ms"),
                compression,
                compressionLevel(compression),
                integer("max.decompressed.message.bytes"),
                overrides.containsKey(MinInSync.KEY) ? integer(MinInSync.KEY) : node.minInsyncReplicas(),
                cleanupPolicy(),
                flag("unclean.leader.election.enable"),
                number("flush.messages"),
                number("flush.ms"),
                number("file.delete.delay.ms"),
                flag("preallocate"),
                compaction(),
                tiering(),
                overrides.containsKey(TopicSettings.QUEUE_KEY),
                overrides.containsKey(Durability.KEY) ? Durability.of(text(Durability.KEY)) : null));
    }

    /** A mirrored topic has no retention of its own: its log start follows the source's. */
    private long retention(String name) {
        boolean isMirrored = overrides.containsKey(TopicSettings.MIRRORING_KEY);
        return isMirrored ? -1 : number(name);
    }

    private TopicSettings.Tiering tiering() {
        if (!TieredTopics.isEnabled(overrides)) return TopicSettings.Tiering.OFF;
        return new TopicSettings.Tiering(
                true, !flag("remote.log.copy.disable"), localLimit("retention.ms"), localLimit("retention.bytes"));
    }

    private long localLimit(String total) {
        long local = number("local." + total);
        return local == TieredTopics.AS_TOTAL ? number(total) : local;
    }

    private int compressionLevel(TopicCompression compression) {
        return switch (compression) {
            case GZIP -> integer("compression.gzip.level");
            case LZ4 -> integer("compression.lz4.level");
            case ZSTD -> integer("compression.zstd.level");
            case PRODUCER, UNCOMPRESSED, SNAPPY -> 0;
        };
    }

    private TopicSettings.Compaction compaction() {
        return new TopicSettings.Compaction(
                number("delete.retention.ms"),
                number("min.compaction.lag.ms"),
                number("max.compaction.lag.ms"),
                ((Number) value("min.cleanable.dirty.ratio")).doubleValue());
    }

    private CleanupPolicy cleanupPolicy() {
        List<?> words = (List<?>) value("cleanup.policy");
        // A node's default may become `compact` after a topic was tiered.
        return new CleanupPolicy(
                words.contains("delete"), words.contains("compact") && !TieredTopics.isEnabled(overrides));
    }

    private int integer(String name) {
        return ((Number) value(name)).intValue();
    }

    private long number(String name) {
        return ((Number) value(name)).longValue();
    }

    private String text(String name) {
        return (String) value(name);
    }

    private boolean flag(String name) {
        return (Boolean) value(name);
    }

    private Object value(String name) {
        ConfigKey key = TopicConfigSchema.key(name).orElseThrow();
        String text = TopicConfigSchema.effectiveText(key, overrides, node);
        if (text == null) throw new IllegalStateException(name + " has no default");
        return key.parse(text);
    }
}
