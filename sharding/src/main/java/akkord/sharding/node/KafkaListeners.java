package akkord.sharding.node;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.DeclaredListeners;
import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.door.kafka.connection.ListenerPort;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.sharding.settings.NodeSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the Kafka listeners of a node bind and where they are reached, the inter-broker listener first.
 *
 * @param advertised in the order of {@code ports}
 */
record KafkaListeners(List<ListenerPort> ports, List<ListenerAddress> advertised) {

    private static final int KAFKAS_PORT = 9092;
    private static final Set<String> EVERY_ADDRESS = Set.of("", "0.0.0.0", "::");

    /** @throws StartFailedException if a port is taken */
    static KafkaListeners check(
            NodeSettings settings, Addresses addresses, BrokerSettings broker, NodeSecurity security) {
        DeclaredListeners declared = new DeclaredListeners(broker::text);
        String first = security.interBroker().name();
        List<ListenerPort> ports = new ArrayList<>();
        List<ListenerAddress> advertised = new ArrayList<>();
        ports.add(new ListenerPort(
                new InetSocketAddress(settings.host(), addresses.kafkaPort()), security.interBroker()));
        advertised.add(new ListenerAddress(
                first, settings.advertisedHost(), advertisedPort(declared, first, addresses.kafkaPort())));
        for (ListenerSecurity listener :
                security.kafka().subList(1, security.kafka().size())) {
            ListenerAddress bound = declared.bound(listener.name()).orElseThrow();
            String host = bound.host().isEmpty() ? "0.0.0.0" : bound.host();
            int port = FreePort.ofListener(host, bound);
            ports.add(new ListenerPort(new InetSocketAddress(host, port), listener));
            String told = declared.advertised(bound.name()).orElse(bound).host();
            advertised.add(new ListenerAddress(
                    bound.name(),
                    EVERY_ADDRESS.contains(told) ? machineName(bound) : told,
                    advertisedPort(declared, bound.name(), port)));
        }
        return new KafkaListeners(List.copyOf(ports), List.copyOf(advertised));
    }

    /**
     * An advertised port equal to the one in {@code listeners} follows the actual port, if a flag or the system chooses
     * another.
     */
    private static int advertisedPort(DeclaredListeners declared, String name, int actual) {
        int written = declared.bound(name).map(ListenerAddress::port).orElse(KAFKAS_PORT);
        return declared.advertised(name)
                .map(ListenerAddress::port)
                .filter(port -> port != written && port != 0)
                .orElse(actual);
    }

    private static String machineName(ListenerAddress bound) {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            throw new StartFailedException(
                    "advertised.listeners must have " + bound.name()
                            + ": this machine has no name that clients could use",
                    nameless);
        }
    }

    List<ListenerAddress> bound() {
        return ports.stream()
                .map(port -> new ListenerAddress(
                        port.security().name(),
                        port.address().getHostString(),
                        port.address().getPort()))
                .toList();
    }

    int interBrokerPort() {
        return advertised.get(0).port();
    }

    /** For {@link akkord.protocol.metadata.NodeImage#listeners}. */
    @Nullable
    List<ListenerAddress> registered() {
        return ports.size() == 1 && ports.get(0).security().protocol() == SecurityProtocol.PLAINTEXT
                ? null
                : advertised;
    }
}
