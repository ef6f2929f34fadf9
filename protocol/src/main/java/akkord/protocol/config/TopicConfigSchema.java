package akkord.protocol.config;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every topic setting that Kafka 4.x documents, and how settings become {@link TopicSettings}. */
public final class TopicConfigSchema {

    private static final Map<String, ConfigKey> KEYS = table();

    private static final KnownKeys NAMES = new KnownKeys(KEYS.keySet());

    private TopicConfigSchema() {}

    public static Collection<ConfigKey> keys() {
        return KEYS.values();
    }

    public static Optional<ConfigKey> key(String name) {
        return Optional.ofNullable(KEYS.get(name));
    }

    /** Why these cannot be a topic's settings: INVALID_CONFIG with the first thing wrong. */
    public static Optional<Refusal> validate(Map<String, String> overrides) {
        return overrides.entrySet().stream()
                .map(setting -> problem(setting.getKey(), setting.getValue()))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> contradiction(overrides))
                .or(() -> IcebergTopics.contradiction(overrides))
                .map(sentence -> new Refusal(ErrorCode.INVALID_CONFIG, sentence));
    }

    /**
     * The effective settings: {@code overrides} over the node's defaults.
     *
     * @throws IllegalArgumentException if {@link #validate} would refuse {@code overrides}
     */
    public static TopicSettings resolve(Map<String, String> overrides, BrokerSettings node) {
        return new TopicSettingsReader(overrides, node).read();
    }

    /** The value of one setting as text, as descriptions show it: the override, else the node's default; null if unset. */
    public static @Nullable String effectiveText(ConfigKey key, Map<String, String> overrides, BrokerSettings node) {
        String override = overrides.get(key.name());
        if (override != null) return override;
        String brokerName = key.brokerName();
        return brokerName == null ? key.defaultText() : node.topicDefault(brokerName);
    }

    /** As the other {@code effectiveText}, with the default that depends on the topic's replicas. Kafka's tools need a number there. */
    public static @Nullable String effectiveText(
            ConfigKey key, Map<String, String> overrides, BrokerSettings node, int replicationFactor) {
        String text = effectiveText(key, overrides, node);
        if (text != null || !key.name().equals(MinInSync.KEY)) return text;
        return Integer.toString(MinInSync.of(MinInSync.UNSET, replicationFactor));
    }

    private static Optional<String> problem(String name, String value) {
        ConfigKey key = KEYS.get(name);
        return key == null ? Optional.of(NAMES.sentence("topic setting", name)) : key.whyNot(value);
    }

    /** Checks settings that constrain each other. Those of tiering also depend on the node's: see {@link TieredTopics#validate}. */
    private static Optional<String> contradiction(Map<String, String> overrides) {

        String least = overrides.get("min.compaction.lag.ms");
        String most = overrides.get("max.compaction.lag.ms");
        if (least == null || most == null || Long.parseLong(least.trim()) <= Long.parseLong(most.trim()))
            return Optional.empty();
        return Optional.of(
                "min.compaction.lag.ms is " + least + ", expected at most max.compaction.lag.ms, which is " + most);
    }

    private static Map<String, ConfigKey> table() {
        Map<String, ConfigKey> table = new LinkedHashMap<>();
        Stream.of(
                        TopicConfigKeys.ALL,
                        SchemaValidation.configKeys(),
                        SqlTableSettings.configKeys(),
                        IcebergTopics.configKeys())
                .flatMap(List::stream)
                .sorted(Comparator.comparing(ConfigKey::name))
                .forEach(key -> table.put(key.name(), key));
        return Collections.unmodifiableMap(table);
    }
}
