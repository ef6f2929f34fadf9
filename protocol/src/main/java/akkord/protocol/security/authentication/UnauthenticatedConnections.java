package akkord.protocol.security.authentication;

import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits a door's unauthenticated connections. Above the limit, a connection from the addresses that have the most is
 * evicted, so that these cannot lock out others. The one of median age is chosen. Evicting the oldest would let no
 * client of a burst stay long enough to log in; evicting the newest would let idle connections lock out other clients
 * at the same address. Thread-safe.
 */
public final class UnauthenticatedConnections<C> {
    private final Map<C, InetAddress> oldestFirst = new LinkedHashMap<>();
    private final Map<InetAddress, Integer> counts = new HashMap<>();

    /** Adds a connection. Returns the evicted one, which the caller must close; it may be the new one. */
    public synchronized Optional<C> add(C connection, InetAddress address, int countMax) {
        oldestFirst.put(connection, address);
        counts.merge(address, 1, Integer::sum);
        if (oldestFirst.size() <= countMax) return Optional.empty();
        Integer most = Collections.max(counts.values());
        List<C> crowd = oldestFirst.entrySet().stream()
                .filter(entry -> most.equals(counts.get(entry.getValue())))
                .map(Map.Entry::getKey)
                .toList();
        C displaced = crowd.get(crowd.size() / 2);
        remove(displaced);
        return Optional.of(displaced);
    }

    /** A second call changes nothing. */
    public synchronized void remove(C connection) {
        InetAddress address = oldestFirst.remove(connection);
        if (address != null) counts.computeIfPresent(address, (same, count) -> count > 1 ? count - 1 : null);
    }
}
