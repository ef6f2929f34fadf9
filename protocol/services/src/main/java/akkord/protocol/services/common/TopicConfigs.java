package akkord.protocol.services.common;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.metadata.TopicImage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the effective settings of topics until the topic's or the node's settings change. Thread-safe. */
public final class TopicConfigs {

    /** The cache is cleared at this size, which it reaches only after many topics were deleted. */
    private static final int REMEMBERED_MAX = 20_000;

    private record CachedSettings(Map<String, String> overrides, BrokerSettings node, TopicSettings settings) {}

    private final LiveSettings settings;
    private final Map<String, CachedSettings> byTopic = new ConcurrentHashMap<>();

    public TopicConfigs(LiveSettings settings) {
        this.settings = settings;
    }

    public TopicSettings of(TopicImage topic) {
        BrokerSettings node = settings.now();
        CachedSettings known = byTopic.get(topic.name());
        if (known != null && known.overrides == topic.config() && known.node == node) return known.settings;
        if (byTopic.size() >= REMEMBERED_MAX) byTopic.clear();
        TopicSettings resolved = TopicConfigSchema.resolve(topic.config(), node);
        byTopic.put(topic.name(), new CachedSettings(topic.config(), node, resolved));
        return resolved;
    }
}
