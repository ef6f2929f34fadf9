package akkord.protocol.security.authentication;

import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The connections of a door that have not shown who they are. When there is one too many, the addresses that have most give way, so
 * that they keep no others out. Of their connections the one of middle age goes. Were it the oldest, none of a crowd that comes at once
 * would stay long enough to log in; were it the newest, silent ones would shut out whoever shares their address. Any thread.
 */
public final class Strangers<C> {
    private final Map<C, InetAddress> oldestFirst = new LinkedHashMap<>();
    private final Map<InetAddress, Integer> counts = new HashMap<>();

    /** The one that has lost its place and is to be closed; it may be the new one. */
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
