package akkord.protocol.config;

import java.util.Map;

/**
 * The text of a topic's two routing settings, as the metadata stores it. {@link RoutingRule#parse} gives it meaning.
 *
 * @param by the value of {@value #BY}
 * @param values the value of {@value #VALUES}
 */
public record RoutingSettings(String by, String values) {

    public static final String BY = "akkord.routing.by";
    public static final String VALUES = "akkord.routing.values";

    public static final RoutingSettings DEFAULT = new RoutingSettings("key", "");

    /** Whether the topic has a rule of its own, even one that equals the default. */
    public static boolean areSet(Map<String, String> topicConfig) {
        return topicConfig.containsKey(BY) || topicConfig.containsKey(VALUES);
    }

    public static RoutingSettings of(Map<String, String> topicConfig) {
        String by = topicConfig.get(BY);
        String values = topicConfig.get(VALUES);
        if (by == null && values == null) return DEFAULT;
        return new RoutingSettings(by == null ? DEFAULT.by : by.trim(), values == null ? "" : values.trim());
    }
}
