package akkord.sharding.node;

import akkord.protocol.door.kafka.connection.ListenerPort;
import akkord.protocol.net.ListenerUrl;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.sharding.settings.SettingsException;
import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses the start of a node that other machines could use without a login, unless its network is declared as trusted. */
final class OpenPorts {

    private static final Logger LOG = LoggerFactory.getLogger(OpenPorts.class);
    private static final String TRUSTED_NETWORK = "akkord.trusted-network";

    private record Port(String name, InetSocketAddress address, ListenerSecurity security) {
        boolean isBeyondLoopback() {
            return !address.getAddress().isLoopbackAddress();
        }
    }

    private OpenPorts() {}

    /** @throws SettingsException if a port beyond loopback asks for no login, or if there is such a port and no cluster secret */
    static void check(Config effective, NodeSecurity security, KafkaListeners listeners, Addresses addresses) {
        List<Port> reachable = clientPorts(security, listeners, addresses).stream()
                .filter(Port::isBeyondLoopback)
                .toList();
        List<String> withoutLogin = reachable.stream()
                .filter(port -> !port.security().authenticates())
                .map(port -> port.name() + " (" + port.address().getPort() + ")")
                .toList();
        List<String> gaps = new ArrayList<>();
        if (!withoutLogin.isEmpty()) gaps.add("it asks for no login at " + String.join(", ", withoutLogin));
        // The cluster port may be on loopback. Without a secret, a client at another port can still claim to be a node.
        if (!reachable.isEmpty() && security.secret().isEmpty())
            gaps.add("it has no cluster secret (akkord.cluster.secret-file)");
        if (gaps.isEmpty()) return;

        String problem = "other machines can reach this node, but " + String.join(", and ", gaps);
        if (!effective.getBoolean(TRUSTED_NETWORK))
            throw new SettingsException(problem
                    + "\nstart with --secure, which sets up TLS, logins and a secret, and name no listener without logins:"
                    + " see docs/guides/security.md"
                    + "\nor, if everybody on the network may read and delete everything, start with --trusted-network ("
                    + TRUSTED_NETWORK + " = true)");
        LOG.warn("{}; {} allows that", problem, TRUSTED_NETWORK);
    }

    /** The gRPC port is on the inter-broker listener's address. Its WebSockets have its logins. */
    private static List<Port> clientPorts(NodeSecurity security, KafkaListeners listeners, Addresses addresses) {
        List<Port> ports = new ArrayList<>();
        for (ListenerPort port : listeners.ports())
            ports.add(new Port("the listener " + port.security().name(), port.address(), port.security()));
        ports.add(new Port(
                "the gRPC port",
                new InetSocketAddress(ports.get(0).address().getAddress(), addresses.grpcPort()),
                security.grpc()));
        addresses.optionalPorts().forEach((protocol, urls) -> {
            for (ListenerUrl url : urls)
                ports.add(new Port(
                        protocol.portName(),
                        new InetSocketAddress(url.host(), url.port()),
                        security.named(url.name())));
        });
        return ports;
    }
}
