package akkord.sharding.settings;

import akkord.protocol.config.DeclaredListeners;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address of the inter-broker listener is the node's own: {@code akkord.host}, {@code akkord.kafka.port} and {@code
 * akkord.advertised-host}. So a flag wins over the {@code listeners} of a file, as over anything else in it.
 */
final class InterBrokerAddress {

    private InterBrokerAddress() {}

    /**
     * Merges the layers, after deriving the node's address in each layer that sets the inter-broker listener.
     *
     * @param layers highest precedence first, each with its block {@code broker} flattened
     * @throws SettingsException if the listeners are malformed
     */
    static Config merged(Config... layers) {
        Config all = Stream.of(layers).reduce(ConfigFactory.empty(), Config::withFallback);
        DeclaredListeners declared = new DeclaredListeners(
                name -> value(all, name).map(BrokerBlock::text).orElse(null));
        try {
            declared.names().forEach(declared::protocol);
            return Stream.of(layers)
                    .map(layer -> withAddress(layer, declared))
                    .reduce(ConfigFactory.empty(), Config::withFallback);
        } catch (IllegalArgumentException unusable) {
            throw new SettingsException(
                    unusable.getMessage()
                            + value(all, "listeners").map(KeyCheck::where).orElse(""),
                    unusable);
        }
    }

    /**
     * One layer with the address derived from it alone; unchanged if its listeners are incomplete without another
     * layer.
     *
     * @param kafka the layer's settings that are not yet in the block {@code broker}
     */
    static Config asFarAsKnown(Config layer, Map<String, ConfigValue> kafka) {
        try {
            return merged(layer.withFallback(ConfigValueFactory.fromMap(kafka).atKey(BrokerBlock.NAME)));
        } catch (SettingsException toldWhenAllLayersAreMerged) {
            return layer;
        }
    }

    private static Config withAddress(Config layer, DeclaredListeners declared) {
        Map<String, Object> own = new HashMap<>();
        String name = declared.interBroker();
        value(layer, "listeners").flatMap(given -> declared.bound(name)).ifPresent(bound -> {
            own.put("akkord.host", bound.host().isEmpty() ? "0.0.0.0" : bound.host());
            own.put("akkord.kafka.port", bound.port());
        });
        value(layer, "advertised.listeners")
                .flatMap(given -> declared.advertised(name))
                .filter(advertised -> !advertised.host().isEmpty())
                .ifPresent(advertised -> own.put("akkord.advertised-host", advertised.host()));
        return own.isEmpty() ? layer : layer.withFallback(ConfigFactory.parseMap(own, "the listener " + name));
    }

    private static Optional<ConfigValue> value(Config layer, String name) {
        if (!(layer.root().get(BrokerBlock.NAME) instanceof ConfigObject block)) return Optional.empty();
        return Optional.ofNullable(block.get(name)).filter(value -> value.valueType() != ConfigValueType.NULL);
    }
}
