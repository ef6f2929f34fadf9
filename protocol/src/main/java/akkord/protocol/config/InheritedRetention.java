package akkord.protocol.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings that decide which records a topic keeps, as far as it takes them from its node. A restore must not change them. */
public final class InheritedRetention {

    private static final List<String> NAMES = List.of(
            "cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms");

    private InheritedRetention() {}

    /** @param own the topic's own settings */
    public static Map<String, String> of(Map<String, String> own, BrokerSettings node) {
        Map<String, String> inherited = new TreeMap<>();
        for (String name : NAMES) {
            String value =
                    TopicConfigSchema.effectiveText(TopicConfigSchema.key(name).orElseThrow(), own, node);
            if (value != null && !own.containsKey(name)) inherited.put(name, value.trim());
        }
        return inherited;
    }
}
