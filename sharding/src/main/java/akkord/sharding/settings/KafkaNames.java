package akkord.sharding.settings;

import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.ConfigKey;
import akkord.protocol.config.KafkaOnlyKeys;
import akkord.protocol.config.KnownKeys;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Accepts settings under Kafka's names at the top of a file, in a {@code server.properties}, on the command line, and
 * in the block {@code broker}. Each is moved to the path that Akkord reads; unsupported and unknown names cause a
 * warning.
 */
final class KafkaNames {

    private static final Set<String> OWN_BLOCKS = Set.of("akkord", BrokerBlock.NAME);

    private final Config reference;
    private final Consumer<String> remark;
    private final List<String> meaningless = new ArrayList<>();
    private Config placed;

    private KafkaNames(Config layer, Config reference, Consumer<String> remark) {
        this.placed = layer;
        this.reference = reference;
        this.remark = remark;
    }

    /**
     * Returns {@code layer} with each setting at the path that Akkord reads.
     *
     * @param layer resolved, with its block {@code broker} flattened
     * @param remark receives a warning for each ignored setting
     * @throws SettingsException for a name that must not be ignored
     */
    static Config placed(Config layer, Config stronger, Config reference, Consumer<String> remark) {
        KafkaNames names = new KafkaNames(layer, reference, remark);
        names.place(stronger);
        return names.placed;
    }

    private void place(Config stronger) {
        Map<String, ConfigValue> found = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> root : placed.root().entrySet()) {
            String name = root.getKey();
            if (reference.root().containsKey(name) || OWN_BLOCKS.contains(name)) continue;
            if (OWN_BLOCKS.contains(name.toLowerCase(Locale.ROOT)))
                throw new SettingsException("unknown block " + name + KeyCheck.where(root.getValue())
                        + "; did you mean " + name.toLowerCase(Locale.ROOT) + "?");
            // the original is kept too: Akka's settings may refer to a block of the operator's, such as a dispatcher
            collect(name, root.getValue(), found);
        }
        if (placed.root().get(BrokerBlock.NAME) instanceof ConfigObject block)
            block.forEach((name, value) -> {
                if (!Equivalents.NAMES.contains(name)) return;
                found.put(name, value);
                placed = placed.withoutPath(ConfigUtil.joinPath(BrokerBlock.NAME, name));
            });
        Map<String, ConfigValue> own = Equivalents.of(found);
        own.forEach(this::put);
        placed = KafkaQuorum.joined(placed, stronger, reference, found, remark);
        found.forEach(this::place);
        if (!meaningless.isEmpty())
            remark.accept(
                    "these settings of Kafka have no meaning here and are left out: " + String.join(", ", meaningless));
    }

    private static void collect(String name, ConfigValue value, Map<String, ConfigValue> into) {
        if (value instanceof ConfigObject block)
            block.forEach((key, nested) -> collect(name + "." + key, nested, into));
        else into.put(name, value);
    }

    private void place(String name, ConfigValue value) {
        if (Equivalents.NAMES.contains(name)) return;
        if (BrokerConfigSchema.key(name).isPresent()) put(ConfigUtil.joinPath(BrokerBlock.NAME, name), value);
        else if (KafkaOnlyKeys.has(name)) meaningless.add(name);
        // for example a line of a PEM key, whose padding is parsed as the value
        else if (BrokerBlock.text(value).matches("=*"))
            remark.accept("an unknown name without a value" + KeyCheck.where(value)
                    + " is left out; a value goes on in the next line only behind a backslash");
        else
            remark.accept("unknown setting " + name + KeyCheck.where(value) + " is none of Akkord's"
                    + nearest(name).map(near -> "; did you mean " + near + "?").orElse(""));
    }

    private static java.util.Optional<String> nearest(String name) {
        return new KnownKeys(
                        BrokerConfigSchema.keys().stream().map(ConfigKey::name).toList())
                .nearest(name);
    }

    /** A value that is already set under Akkord's own name wins. */
    private void put(String path, ConfigValue value) {
        if (!placed.hasPathOrNull(path)) placed = placed.withValue(path, value);
    }

    static ConfigValue like(ConfigValue origin, Object value) {
        return ConfigValueFactory.fromAnyRef(value).withOrigin(origin.origin());
    }
}
