package akkord.protocol.config;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The topic settings of Iceberg tables. They have no defaults on the node. */
public final class IcebergTopics {

    public static final String ENABLE = "akkord.iceberg.enable";
    public static final String PARTITIONING = "akkord.iceberg.partitioning";
    public static final String FORMAT_VERSION = "akkord.iceberg.format.version";
    public static final String RETENTION = "akkord.iceberg.retention.ms";
    public static final String LOG_WAIT = "akkord.iceberg.log.wait.ms";
    public static final String GENERATION = "akkord.iceberg.generation";
    public static final String ORIGIN = "akkord.iceberg.origin";

    private static final int ORIGINS_MAX = 4;

    private IcebergTopics() {}

    /** Whether the topic may have a table to read, which may be switched off. */
    public static boolean hasTable(Map<String, String> config) {
        return config.containsKey(ENABLE);
    }

    public static boolean isEnabled(Map<String, String> config) {
        return config.getOrDefault(ENABLE, "").trim().equalsIgnoreCase("true");
    }

    /** Returns the value of one of these settings, or its default. */
    public static String text(Map<String, String> config, String name) {
        return config.getOrDefault(
                        name,
                        String.valueOf(TopicConfigSchema.key(name).orElseThrow().defaultText()))
                .trim();
    }

    public static long number(Map<String, String> config, String name) {
        return Long.parseLong(text(config, name));
    }

    /** Returns the ids that the topic had before its restores, the latest first. */
    public static List<String> origins(Map<String, String> config) {
        return Stream.of(config.getOrDefault(ORIGIN, "").split(","))
                .map(String::trim)
                .filter(id -> id.matches("[\\w-]{22}"))
                .limit(ORIGINS_MAX)
                .toList();
    }

    /** Returns the settings that a restore adds, so that the new topic's table continues the former topic's. */
    public static Map<String, String> afterRestore(Map<String, String> config, String formerId) {
        if (!hasTable(config)) return Map.of();
        return Map.of(
                ORIGIN,
                Stream.concat(Stream.of(formerId), origins(config).stream())
                        .distinct()
                        .collect(joining(",")));
    }

    static Optional<String> contradiction(Map<String, String> config) {
        return isEnabled(config) && config.containsKey(TopicSettings.QUEUE_KEY)
                ? Optional.of("a queue deletes its settled messages, so it cannot have " + ENABLE
                        + ": bind a topic to its exchange, and set it there")
                : Optional.empty();
    }

    static List<ConfigKey> configKeys() {
        return Stream.of(
                        ConfigKey.key(
                                ENABLE,
                                ConfigType.BOOLEAN,
                                "false",
                                "Whether the topic's records are copied to an Iceberg table in the object store. Akkord's own."),
                        ConfigKey.key(
                                        PARTITIONING,
                                        ConfigType.STRING,
                                        "day",
                                        "How the table's new files are partitioned by the records' timestamps. A table of latest values has no partitions. Akkord's own.")
                                .oneOf("hour", "day", "month", "none"),
                        ConfigKey.key(
                                        FORMAT_VERSION,
                                        ConfigType.INT,
                                        "2",
                                        "The table's format: 2 has position deletes, 3 has deletion vectors. A table never goes back to 2. Akkord's own.")
                                .between(2, 3),
                        ConfigKey.key(
                                        RETENTION,
                                        ConfigType.LONG,
                                        "-1",
                                        "The table drops a file when all its records are older than this, in milliseconds. -1: never. Akkord's own.")
                                .atLeast(-1),
                        ConfigKey.key(
                                        LOG_WAIT,
                                        ConfigType.LONG,
                                        "86400000",
                                        "How long the log's retention and compaction wait for the table to copy a record, in milliseconds. Akkord's own.")
                                .atLeast(0),
                        ConfigKey.key(
                                        GENERATION,
                                        ConfigType.INT,
                                        "0",
                                        "Raising it deletes the table, and builds a new one from the log. Akkord's own.")
                                .atLeast(0),
                        ConfigKey.key(
                                ORIGIN,
                                ConfigType.STRING,
                                "",
                                "The topic's former ids, by which its table finds its older rows. A restore sets it. Akkord's own."))
                .map(ConfigKey::inEffect)
                .toList();
    }
}
