package akkord.sharding.settings;

import com.typesafe.config.ConfigValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Settings that Kafka and Akkord both have, under different names: the node's number and its folders. */
final class Equivalents {

    static final Set<String> NAMES = Set.of("node.id", "broker.id", "log.dir", "log.dirs");

    private final Map<String, ConfigValue> kafka;

    private final Map<String, ConfigValue> own = new LinkedHashMap<>();

    private Equivalents(Map<String, ConfigValue> kafka) {
        this.kafka = kafka;
    }

    /**
     * Returns the equivalent settings by their paths in the block {@code akkord}.
     *
     * @param kafka settings by Kafka's names; those without an equivalent are ignored
     */
    static Map<String, ConfigValue> of(Map<String, ConfigValue> kafka) {
        Equivalents equivalents = new Equivalents(kafka);
        equivalents.nodeId();
        equivalents.folder();

        return equivalents.own;
    }

    private void nodeId() {
        ConfigValue id = either("node.id", "broker.id");
        // in Kafka, -1 asks for a generated id
        if (id != null && !text(id).equals("-1")) own.put("akkord.node-id", id);
    }

    private void folder() {
        ConfigValue folders = either("log.dirs", "log.dir");
        if (folders == null) return;
        List<String> all = items(folders);
        if (all.isEmpty()) return;
        own.put("akkord.data-folder", KafkaNames.like(folders, all.get(0)));
        if (all.size() > 1) own.put("akkord.data-folders", KafkaNames.like(folders, all.subList(1, all.size())));
    }

    private @Nullable ConfigValue either(String name, String other) {
        ConfigValue value = kafka.get(name);
        return value != null ? value : kafka.get(other);
    }

    private static String text(ConfigValue value) {
        return String.valueOf(value.unwrapped()).strip();
    }

    private static List<String> items(ConfigValue value) {
        if (value.unwrapped() instanceof List<?> list)
            return list.stream().map(item -> String.valueOf(item).strip()).toList();
        return Arrays.stream(text(value).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
