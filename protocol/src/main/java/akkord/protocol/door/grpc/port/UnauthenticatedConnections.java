package akkord.protocol.door.grpc.port;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connections that have not said yet who they are. When there are too many, the address with the most loses its oldest, so that
 * they cannot keep anybody else out. Any thread.
 */
final class UnauthenticatedConnections {
    private final int countMax;
    private final Map<InetAddress, Set<PortConnection>> byAddress = new LinkedHashMap<>();
    private int count;

    UnauthenticatedConnections(int countMax) {
        this.countMax = countMax;
    }

    synchronized void add(PortConnection connection) {
        byAddress
                .computeIfAbsent(connection.address(), address -> new LinkedHashSet<>())
                .add(connection);
        if (++count <= countMax) return;
        PortConnection oldest = Collections.max(byAddress.values(), Comparator.comparingInt(Set::size))
                .iterator()
                .next();
        remove(oldest);
        oldest.close("more than " + countMax + " connections have not authenticated");
    }

    synchronized void remove(PortConnection connection) {
        Set<PortConnection> ofAddress = byAddress.get(connection.address());
        if (ofAddress == null || !ofAddress.remove(connection)) return;
        count--;
        if (ofAddress.isEmpty()) byAddress.remove(connection.address());
    }
}
