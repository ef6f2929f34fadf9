package akkord.protocol.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Apache Kafka's broker settings that have no effect in Akkord yet. Tools expect them among a node's settings, and
 * existing configuration files contain them. The list is in a resource beside this class.
 */
public final class KafkaOnlyKeys {

    private static final String FILE = "kafka-only.txt";

    /** Prefixes with user-defined endings: listeners, plug-ins' own settings, and ZooKeeper's. */
    private static final Pattern OPEN_ENDED =
            Pattern.compile("(listener\\.name|rsm\\.config|rlmm\\.config|zookeeper|confluent)\\..+");

    private static final String EMPTY_TEXT = "\"\"";

    private static final List<ConfigKey> SHOWN = new ArrayList<>();
    private static final Set<String> NAMES = new HashSet<>();

    static {
        try (BufferedReader rows = new BufferedReader(new InputStreamReader(
                Objects.requireNonNull(KafkaOnlyKeys.class.getResourceAsStream(FILE), FILE), StandardCharsets.UTF_8))) {
            rows.lines().filter(row -> !row.isEmpty() && !row.startsWith("#")).forEach(KafkaOnlyKeys::read);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private KafkaOnlyKeys() {}

    /** Those that Kafka shows, with its types and defaults. */
    public static Collection<ConfigKey> shown() {
        return List.copyOf(SHOWN);
    }

    /** Whether a broker of Kafka, also an older one, knows {@code name} and a node here has no use for it. */
    public static boolean has(String name) {
        return NAMES.contains(name) || OPEN_ENDED.matcher(name).matches();
    }

    private static void read(String row) {
        String[] columns = row.split(" ", 3);
        NAMES.add(columns[0]);
        if (columns.length == 1) return;
        String value = columns.length == 2 ? null : columns[2].equals(EMPTY_TEXT) ? "" : columns[2];
        SHOWN.add(ConfigKey.key(columns[0], ConfigType.valueOf(columns[1]), value, "A setting of Apache Kafka."));
    }
}
