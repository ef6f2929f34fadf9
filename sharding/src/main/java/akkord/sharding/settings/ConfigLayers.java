package akkord.sharding.settings;

import akkord.protocol.config.TextFile;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The sources of settings, highest precedence first: flags and -D of the command, -D of the JVM, the operator's file,
 * the fixed settings of a node ({@code akkord-node.conf}), every module's {@code reference.conf}.
 *
 * @param given the operator's settings, resolved; only these are checked for unknown keys
 * @param effective all layers, resolved
 * @param reference the defaults alone, resolved; they define the known keys and their types
 * @param remarks warnings about ignored settings, one sentence each
 * @param folderWithoutLogDirs the data folder that 0.1.0 would use, which did not read Kafka's {@code log.dirs}
 */
public record ConfigLayers(
        Config given, Config effective, Config reference, List<String> remarks, String folderWithoutLogDirs) {

    private static final List<String> PASSED_ON_BLOCKS = List.of("akka", "akkord", "broker", "ssl-config");

    private static final String NODE_DEFAULTS = "akkord-node.conf";

    /**
     * @param file the operator's file, null for none
     * @throws SettingsException if the file is missing or ill-formed: one sentence with file and line
     */
    public static ConfigLayers load(@Nullable Path file, List<SettingOverride> overrides, Properties system) {
        return loadFiles(file == null ? List.of() : List.of(file), overrides, system);
    }

    /**
     * Like {@link #load}, with several files.
     *
     * @param files highest precedence first; {@code ${CONFIG_FOLDER}} in them stands for the folder of the first
     */
    public static ConfigLayers loadFiles(List<Path> files, List<SettingOverride> overrides, Properties system) {
        Config defaults = ConfigFactory.parseResources(ConfigLayers.class.getClassLoader(), NODE_DEFAULTS)
                .withFallback(LibraryDefaults.unresolved());
        Config reference = defaults.resolve();
        List<SettingOverride> all = new ArrayList<>(systemOverrides(system));
        all.addAll(overrides);
        Config properties = ConfigFactory.empty();
        for (SettingOverride override : all) properties = with(properties, override, reference);
        List<String> remarks = new ArrayList<>();
        Config fromFile = ConfigFactory.empty();
        for (Path file : files) fromFile = fromFile.withFallback(parse(file, remarks));
        try {
            Config everything = properties.withFallback(fromFile).withFallback(defaults);
            Config flags = placed(properties, ConfigFactory.empty(), reference, remarks);
            Config resolved = fromFile.resolveWith(everything.withFallback(variables(files)));
            Config given = InterBrokerAddress.merged(flags, placed(resolved, flags, reference, remarks));
            HoconFile.checkValues(resolved);
            return new ConfigLayers(
                    given,
                    given.withFallback(defaults).resolve(),
                    reference,
                    List.copyOf(remarks),
                    dataFolder(properties.withFallback(resolved).withFallback(reference)));
        } catch (ConfigException e) {
            throw Secrets.redacted("cannot use the configuration", e);
        }
    }

    private static Config variables(List<Path> files) {
        if (files.isEmpty()) return ConfigFactory.empty();
        Path folder = files.get(0).toAbsolutePath().getParent();
        return ConfigFactory.parseMap(Map.of("CONFIG_FOLDER", String.valueOf(folder)));
    }

    /** Empty if the value is not a string; {@link KeyCheck} reports that. */
    private static String dataFolder(Config layers) {
        try {
            return layers.getString("akkord.data-folder").strip();
        } catch (ConfigException illTyped) {
            return "";
        }
    }

    private static Config placed(Config layer, Config stronger, Config reference, List<String> remarks) {
        return KafkaNames.placed(BrokerBlock.flat(layer), stronger, reference, remarks::add);
    }

    private static Config parse(Path file, List<String> remarks) {
        if (!Files.isRegularFile(file)) throw new SettingsException("there is no configuration file " + file);
        if (!Files.isReadable(file)) throw new SettingsException("cannot read the configuration file " + file);
        try {
            String text = TextFile.read(file);
            if (PropertiesFile.isPropertiesFile(file))
                return PropertiesFile.parse(file, text, PASSED_ON_BLOCKS, remarks::add);
            return HoconFile.parse(file, text);
        } catch (ConfigException e) {
            throw Secrets.redacted("ill-formed configuration", e);
        } catch (IOException e) {
            throw new SettingsException("cannot read the configuration: " + e.getMessage(), e);
        }
    }

    private static List<SettingOverride> systemOverrides(Properties system) {
        return system.stringPropertyNames().stream()
                .filter(key -> PASSED_ON_BLOCKS.stream().anyMatch(block -> key.startsWith(block + ".")))
                .sorted()
                .map(key -> SettingOverride.property(key, system.getProperty(key)))
                .toList();
    }

    private static Config with(Config config, SettingOverride override, Config reference) {
        try {
            return config.withValue(override.key(), value(override, reference));
        } catch (ConfigException e) {
            throw Secrets.redacted("cannot use " + override.origin(), e);
        }
    }

    private static ConfigValue value(SettingOverride override, Config reference) {
        String text = override.value();
        if ((text.startsWith("[") || text.startsWith("{")) && !Secrets.isSecret(override.key()))
            return ConfigFactory.parseString(
                            "value = " + text, ConfigParseOptions.defaults().setOriginDescription(override.origin()))
                    .getValue("value");
        boolean list = reference.hasPathOrNull(override.key())
                && !reference.getIsNull(override.key())
                && reference.getValue(override.key()).valueType() == ConfigValueType.LIST;
        Object value = list
                ? Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .filter(item -> !item.isEmpty())
                        .toList()
                : text;
        return ConfigValueFactory.fromAnyRef(value, override.origin());
    }
}
