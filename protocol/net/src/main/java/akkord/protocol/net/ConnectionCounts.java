package akkord.protocol.net;

import java.util.Map;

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
}
