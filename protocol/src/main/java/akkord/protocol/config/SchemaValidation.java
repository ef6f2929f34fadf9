package akkord.protocol.config;

import static akkord.protocol.config.ConfigKey.key;
import static akkord.protocol.config.ConfigType.BOOLEAN;
import static akkord.protocol.config.ConfigType.STRING;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A topic's requirements for the keys and values produced to it. These settings have no defaults on the node. */
public record SchemaValidation(Rule keys, Rule values) {

    private static final String STRATEGIES = "io.confluent.kafka.serializers.subject.";

    private static final Names OF_KEYS = new Names("key");
    private static final Names OF_VALUES = new Names("value");

    /** The names of all settings of this subject. */
    public static final Set<String> SETTINGS =
            Set.of(OF_KEYS.level, OF_KEYS.byId, OF_KEYS.strategy, OF_VALUES.level, OF_VALUES.byId, OF_VALUES.strategy);

    public enum Level {
        NONE,
        /** It names a schema that is a version of its subject. */
        ID,
        /** As {@link #ID}, and its content matches that schema. */
        CONTENT,
        /** It is plain JSON that matches the latest version of the topic's subject. */
        JSON
    }

    /** How the subject's name is formed, as in Confluent's serializers. */
    public enum Strategy {
        TOPIC("TopicNameStrategy"),
        RECORD("RecordNameStrategy"),
        TOPIC_RECORD("TopicRecordNameStrategy");

        private final String className;

        Strategy(String simpleName) {
            this.className = STRATEGIES + simpleName;
        }
    }

    public record Rule(Level level, Strategy strategy) {}

    /**
     * Null if the topic checks nothing. Cheap enough to be called for each batch.
     *
     * @param config a topic's own settings, which are valid
     */
    public static @Nullable SchemaValidation of(Map<String, String> config) {
        if (config.isEmpty()) return null;
        Level keys = OF_KEYS.levelIn(config);
        Level values = OF_VALUES.levelIn(config);
        if (keys == Level.NONE && values == Level.NONE) return null;
        return new SchemaValidation(
                new Rule(keys, OF_KEYS.strategyIn(config)), new Rule(values, OF_VALUES.strategyIn(config)));
    }

    static List<ConfigKey> configKeys() {
        return Stream.of(OF_KEYS, OF_VALUES).flatMap(Names::configKeys).toList();
    }

    private static final class Names {

        private final String part;
        private final String level;
        private final String byId;
        private final String strategy;

        Names(String part) {
            this.part = part;
            this.level = "akkord." + part + ".schema.validation";
            this.byId = "confluent." + part + ".schema.validation";
            this.strategy = "confluent." + part + ".subject.name.strategy";
        }

        Level levelIn(Map<String, String> config) {
            String own = config.get(level);
            Level given = own == null ? Level.NONE : Level.valueOf(own.trim().toUpperCase(Locale.ROOT));
            if (given != Level.NONE) return given;
            return Boolean.parseBoolean(config.getOrDefault(byId, "").trim()) ? Level.ID : Level.NONE;
        }

        Strategy strategyIn(Map<String, String> config) {
            String given = config.getOrDefault(strategy, "").trim();
            for (Strategy each : Strategy.values()) if (each.className.equals(given)) return each;
            return Strategy.TOPIC;
        }

        Stream<ConfigKey> configKeys() {
            return Stream.of(
                    key(
                                    level,
                                    STRING,
                                    "none",
                                    "What each record's " + part + " must be: `id`, one that names a schema of its"
                                            + " subject; `content`, one that also matches that schema; `json`, plain JSON that"
                                            + " matches the latest JSON Schema of the subject `TOPIC-" + part
                                            + "`. Akkord's own.")
                            .oneOf("none", "id", "content", "json")
                            .inEffect(),
                    key(
                                    byId,
                                    BOOLEAN,
                                    "false",
                                    "With true, `" + level + "` is `id` instead of `none`. Confluent's name.")
                            .inEffect(),
                    key(
                                    strategy,
                                    STRING,
                                    Strategy.TOPIC.className,
                                    "The subject whose schemas a record's " + part + " may name: `TOPIC-" + part
                                            + "`, `RECORD`, or `TOPIC-RECORD`. Confluent's name.")
                            .oneOf(Stream.of(Strategy.values())
                                    .map(each -> each.className)
                                    .toArray(String[]::new))
                            .inEffect());
        }
    }
}
