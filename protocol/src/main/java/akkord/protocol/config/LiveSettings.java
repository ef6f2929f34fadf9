package akkord.protocol.config;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node's current settings: its file, overridden by the dynamic settings for all nodes, and then by its own. */
public final class LiveSettings {

    /** The node id under which the settings for all nodes are stored. */
    public static final int ALL_NODES = -1;

    private final int nodeId;
    private final BrokerSettings file;
    private Map<String, String> dynamic = Map.of();
    private volatile BrokerSettings now;
    private volatile @Nullable Resolved resolved;

    private record Resolved(Map<String, String> overrides, BrokerSettings defaults, TopicSettings settings) {}

    public LiveSettings(int nodeId, BrokerSettings file) {
        this.nodeId = nodeId;
        this.file = file;
        this.now = file;
    }

    /** The settings that the node was started with. */
    public BrokerSettings file() {
        return file;
    }

    /** Any thread; the same object as long as nothing changes. */
    public BrokerSettings now() {
        return now;
    }

    /**
     * A topic's overrides over the current defaults. Keeps the last result, which the topic's other partitions then
     * share. Any thread.
     */
    @SuppressWarnings("ReferenceEquality") // see now()
    public TopicSettings ofTopic(Map<String, String> overrides) {
        BrokerSettings defaults = now;
        Resolved last = resolved;
        if (last != null && last.defaults() == defaults && last.overrides().equals(overrides)) return last.settings();
        TopicSettings settings = TopicConfigSchema.resolve(overrides, defaults);
        resolved = new Resolved(Map.copyOf(overrides), defaults, settings);
        return settings;
    }

    /**
     * Takes over the dynamic settings of the cluster, by node; true if that changed this node's. One caller at a
     * time.
     */
    public boolean update(Map<Integer, Map<String, String>> nodeConfig) {
        Map<String, String> merged = new HashMap<>(nodeConfig.getOrDefault(ALL_NODES, Map.of()));
        merged.putAll(nodeConfig.getOrDefault(nodeId, Map.of()));
        if (merged.equals(dynamic)) return false;
        now = file.with(merged);
        dynamic = Map.copyOf(merged);
        return true;
    }
}
