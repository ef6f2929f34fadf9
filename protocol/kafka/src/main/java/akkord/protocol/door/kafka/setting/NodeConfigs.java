package akkord.protocol.door.kafka.setting;

import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ConfigKey;
import akkord.protocol.config.KafkaOnlyKeys;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.door.kafka.setting.ConfigValues.Given;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one node, or those of all nodes, with where each comes from.
 *
 * @param own dynamic ones of this node
 * @param all dynamic ones of all nodes
 */
public record NodeConfigs(BrokerSettings file, Map<String, String> own, Map<String, String> all) {

    /** The pseudo node id for cluster-wide settings. */
    static final int ALL_NODES = LiveSettings.ALL_NODES;

    public static NodeConfigs of(BrokerSettings file, int node, Map<Integer, Map<String, String>> dynamic) {
        return new NodeConfigs(file, dynamic.getOrDefault(node, Map.of()), dynamic.getOrDefault(ALL_NODES, Map.of()));
    }

    /** All of a node's settings except its listeners, whose actual addresses {@link NodeIdentity} reports. */
    List<ConfigValues> describeNode() {
        Stream<ConfigKey> ofListeners =
                file.prefixedNames().stream().flatMap(name -> BrokerConfigSchema.key(name).stream());
        return Stream.concat(BrokerConfigSchema.keys().stream(), ofListeners)
                .filter(key -> !key.name().equals("listeners") && !key.name().equals("advertised.listeners"))
                .map(key -> new ConfigValues(key, given(key), !key.dynamic()))
                .toList();
    }

    /** Settings that only Kafka's brokers have, reported for tools that expect them. */
    static List<ConfigValues> describeKafkaOnly() {
        return KafkaOnlyKeys.shown().stream()
                .map(key -> new ConfigValues(
                        key, List.of(new Given(key.name(), key.defaultText(), ConfigSource.DEFAULT)), true))
                .toList();
    }

    /** The dynamic cluster-wide settings. */
    List<ConfigValues> describeAllNodes() {
        List<ConfigValues> values = new ArrayList<>();
        for (ConfigKey key : BrokerConfigSchema.keys()) {
            String value = all.get(key.name());
            if (value != null)
                values.add(new ConfigValues(
                        key, List.of(new Given(key.name(), value, ConfigSource.DYNAMIC_ALL_NODES)), false));
        }
        return values;
    }

    /** The values of {@code key}, the one in effect first; never empty. */
    List<Given> given(ConfigKey key) {
        List<Given> given = new ArrayList<>();
        add(given, key.name(), own.get(key.name()), ConfigSource.DYNAMIC_NODE);
        add(given, key.name(), all.get(key.name()), ConfigSource.DYNAMIC_ALL_NODES);
        if (file.isSet(key.name())) add(given, key.name(), file.text(key.name()), ConfigSource.STATIC_NODE);
        if (key.defaultText() != null || given.isEmpty())
            given.add(new Given(key.name(), key.defaultText(), ConfigSource.DEFAULT));
        return given;
    }

    private static void add(List<Given> given, String name, @Nullable String value, ConfigSource source) {
        if (value != null) given.add(new Given(name, value, source));
    }
}
