package akkord.sharding.settings;

import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.KafkaOnlyKeys;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The block {@code broker}. HOCON reads the dots in Kafka's names as nesting, and some names are prefixes of others, so
 * each layer's block is flattened before the layers are merged.
 */
final class BrokerBlock {

    static final String NAME = "broker";

    private BrokerBlock() {}

    /** {@code layer} with each setting of the block under one quoted name. It must be resolved. */
    static Config flat(Config layer) {
        if (!(layer.root().get(NAME) instanceof ConfigObject block)) return layer;
        Map<String, ConfigValue> values = new TreeMap<>();
        collect("", block, values);
        Config flat = layer.withoutPath(NAME);
        for (Map.Entry<String, ConfigValue> entry : values.entrySet())
            flat = flat.withValue(path(entry.getKey()), entry.getValue());
        return flat;
    }

    /** Some of Kafka's own names, such as {@code broker.id}, only look as if they were in the block. */
    private static String path(String name) {
        String whole = NAME + "." + name;
        boolean isKafkas = BrokerConfigSchema.key(name).isEmpty()
                && (Equivalents.NAMES.contains(whole)
                        || BrokerConfigSchema.key(whole).isPresent()
                        || KafkaOnlyKeys.has(whole));
        return isKafkas ? ConfigUtil.joinPath(whole) : ConfigUtil.joinPath(NAME, name);
    }

    /** One error message, with its origin, for each setting of the flat block that is invalid on its own. */
    static List<String> problems(Config given) {
        ConfigValue block = given.root().get(NAME);
        if (block == null) return List.of();
        if (!(block instanceof ConfigObject settings))
            return List.of(NAME + " must be a block of settings" + KeyCheck.where(block));
        List<String> problems = new ArrayList<>();
        new TreeMap<>(settings).forEach((name, value) -> {
            if (value.valueType() == ConfigValueType.NULL) return;
            BrokerConfigSchema.problem(name, text(value))
                    .ifPresent(problem -> problems.add(NAME + ": " + problem + KeyCheck.where(value)));
        });
        return problems;
    }

    /** The flat block, or an empty one if it is not set. */
    static Config of(Config layers) {
        return layers.hasPath(NAME) ? layers.getConfig(NAME) : ConfigFactory.empty();
    }

    private static void collect(String prefix, ConfigObject object, Map<String, ConfigValue> into) {
        object.forEach((key, value) -> {
            String name = prefix.isEmpty() ? key : prefix + "." + key;
            if (value instanceof ConfigObject nested) collect(name, nested, into);
            else into.put(name, value);
        });
    }

    static String text(ConfigValue value) {
        if (value instanceof ConfigList list)
            return list.stream().map(item -> String.valueOf(item.unwrapped())).collect(Collectors.joining(","));
        return String.valueOf(value.unwrapped());
    }
}
