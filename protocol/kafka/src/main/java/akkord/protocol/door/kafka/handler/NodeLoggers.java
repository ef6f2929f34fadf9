package akkord.protocol.door.kafka.handler;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a node's loggers say, and how to hear more or less of one while it runs. */
public interface NodeLoggers {

    /** The name of the one above all others. */
    String ROOT = "root";

    /** For a node whose log cannot be asked. */
    NodeLoggers NONE = new NodeLoggers() {
        @Override
        public SortedMap<String, String> levels() {
            return new TreeMap<>(Map.of());
        }

        @Override
        public void set(String logger, @Nullable String level) {}
    };

    /** The level in effect of each logger, by its name. */
    SortedMap<String, String> levels();

    /**
     * Until the node ends.
     *
     * @param logger one of {@link #levels}
     * @param level from TRACE to ERROR, or null: that of the logger above it
     */
    void set(String logger, @Nullable String level);
}
