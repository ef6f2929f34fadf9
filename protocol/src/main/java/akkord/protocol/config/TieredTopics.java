package akkord.protocol.config;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Map;
import java.util.Optional;

/** The constraints on the settings of tiered topics, as in Kafka. */
public final class TieredTopics {

    public static final String ENABLE = "remote.storage.enable";

    /** As a local retention limit: the same as the total one. */
    static final long AS_TOTAL = -2;

    private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    private TieredTopics() {}

    /**
     * False for a compacted topic, on which earlier versions accepted the setting.
     *
     * @param config the topic's own settings; a node has no default for this one
     */
    public static boolean isEnabled(Map<String, String> config) {
        return isTrue(config, ENABLE)
                && !config.getOrDefault("cleanup.policy", "").contains("compact");
    }

    private static boolean isTrue(Map<String, String> config, String name) {
        String text = config.get(name);
        return text != null && text.trim().equalsIgnoreCase("true");
    }

    /**
     * Why a topic may not get these settings, each of which is valid by itself.
     *
     * @param before the topic's present settings; empty for a new topic
     */
    public static Optional<Refusal> validate(
            Map<String, String> before, Map<String, String> after, BrokerSettings node) {
        return problem(before, after, node).map(sentence -> new Refusal(ErrorCode.INVALID_CONFIG, sentence));
    }

    private static Optional<String> problem(
            Map<String, String> before, Map<String, String> after, BrokerSettings node) {
        if (!isTrue(after, ENABLE))
            return isEnabled(before) && !isTrue(after, DELETE_ON_DISABLE)
                    ? Optional.of("switching " + ENABLE
                            + " off deletes the topic's records in the object store: confirm that with "
                            + DELETE_ON_DISABLE
                            + "=true, or keep them and stop uploads with remote.log.copy.disable=true")
                    : Optional.empty();
        if (text("cleanup.policy", after, node).contains("compact"))
            return Optional.of(
                    "a compacted topic cannot be tiered: set cleanup.policy=delete, or " + ENABLE + "=false");
        return exceedsTotal("retention.ms", after, node).or(() -> exceedsTotal("retention.bytes", after, node));
    }

    private static Optional<String> exceedsTotal(String name, Map<String, String> config, BrokerSettings node) {
        long total = Long.parseLong(text(name, config, node));
        long local = Long.parseLong(text("local." + name, config, node));
        if (total < 0 || local == AS_TOTAL || (local >= 0 && local <= total)) return Optional.empty();
        return Optional.of(
                "local." + name + " is " + local + ", expected -2, or from 0 to " + name + ", which is " + total);
    }

    private static String text(String name, Map<String, String> config, BrokerSettings node) {
        return String.valueOf(TopicConfigSchema.effectiveText(
                        TopicConfigSchema.key(name).orElseThrow(), config, node))
                .trim();
    }
}
