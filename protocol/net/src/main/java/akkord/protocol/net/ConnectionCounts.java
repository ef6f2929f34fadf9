package akkord.protocol.net;

import akkord.protocol.config.BrokerSettings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How many connections may be open at a time.
 *
 * @param max of all addresses together
 * @param perAddressMax of one address
 * @param overrides of {@code perAddressMax}, by address as text
 */
public record ConnectionCounts(int max, int perAddressMax, Map<String, Integer> overrides) {

    public ConnectionCounts {
        overrides = Map.copyOf(overrides);
    }

    /** Reads {@code max.connections} and the settings for single addresses. */
    public static ConnectionCounts of(BrokerSettings broker) {
        return new ConnectionCounts(
                broker.integer("max.connections"),
                broker.integer("max.connections.per.ip"),
                overrides(broker.text("max.connections.per.ip.overrides")));
    }

    /** Parses comma-separated {@code address:count} pairs and skips malformed ones. */
    private static Map<String, Integer> overrides(@Nullable String text) {
        Map<String, Integer> counts = new HashMap<>();
        if (text == null) return counts;
        for (String pair : text.split(",", -1)) {
            int colon = pair.lastIndexOf(':');
            if (colon > 0 && pair.substring(colon + 1).strip().matches("\\d{1,9}"))
                counts.put(
                        pair.substring(0, colon).strip(),
                        Integer.parseInt(pair.substring(colon + 1).strip()));
        }
        return counts;
    }
}
