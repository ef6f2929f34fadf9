package akkord.sharding.membership;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The IP addresses at which the other nodes were last found. Tells which addresses they have left. No I/O. */
final class KnownAddresses {

    private final Map<String, List<InetAddress>> byHost = new HashMap<>();
    private final Map<Integer, String> hostByNode = new HashMap<>();

    boolean knows(String host) {
        return byHost.containsKey(host);
    }

    /** Returns the addresses that the host has had and has no more. */
    List<InetAddress> resolved(String host, List<InetAddress> addresses) {
        return left(byHost.put(host, addresses), addresses);
    }

    /** Returns the addresses of the node's previous host, if it has registered with another one and no node remains there. */
    List<InetAddress> registered(int nodeId, String host) {
        List<InetAddress> addresses = byHost.get(host);
        // The new name may stand for the same address.
        if (addresses == null) return List.of();
        String previous = hostByNode.put(nodeId, host);
        if (previous == null || hostByNode.containsValue(previous)) return List.of();
        return left(byHost.remove(previous), addresses);
    }

    /** A loopback address is never left: clients and other nodes of this machine use it, too. */
    private static List<InetAddress> left(@Nullable List<InetAddress> before, List<InetAddress> now) {
        if (before == null) return List.of();
        return before.stream()
                .filter(address -> !now.contains(address) && !address.isLoopbackAddress())
                .toList();
    }
}
