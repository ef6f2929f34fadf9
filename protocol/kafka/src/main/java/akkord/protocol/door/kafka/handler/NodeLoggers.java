package akkord.protocol.door.kafka.handler;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads and changes the log levels of a running node. */
public interface NodeLoggers {

    /** The root logger's name. */
    String ROOT = "root";

    /** For a node whose logging backend offers no access to levels. */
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
     * Sets a level until the node stops.
     *
     * @param logger one of {@link #levels}
     * @param level from TRACE to ERROR, or null to inherit the parent's level
     */
    void set(String logger, @Nullable String level);
}
