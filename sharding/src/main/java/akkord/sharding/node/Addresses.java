package akkord.sharding.node;

import akkord.protocol.net.ListenerUrl;
import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.OptionalProtocol;
import akkord.sharding.settings.SettingsException;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The ports of a node that starts: those of its settings, or free ones where the settings say 0. */
record Addresses(int grpcPort, int kafkaPort, int clusterPort, Map<OptionalProtocol, List<ListenerUrl>> optionalPorts) {

    private static final int TRIES_MAX = 100;

    /** For a node without optional protocols. */
    Addresses(int grpcPort, int kafkaPort, int clusterPort) {
        this(grpcPort, kafkaPort, clusterPort, Map.of());
    }

    boolean isOn(OptionalProtocol protocol) {
        return optionalPorts.containsKey(protocol);
    }

    /** The ports of a protocol that is on. */
    List<ListenerUrl> ports(OptionalProtocol protocol) {
        return Objects.requireNonNull(optionalPorts.get(protocol));
    }

    /** @throws StartFailedException one of them is taken; nothing has been started then */
    static Addresses check(NodeSettings settings) {
        return new Addresses(
                FreePort.check(settings.host(), settings.grpcPort(), "--grpc-port", "akkord.grpc.port"),
                FreePort.check(settings.host(), settings.kafkaPort(), "--kafka-port", "akkord.kafka.port"),
                FreePort.check(settings.host(), settings.clusterPort(), "--cluster-port", "akkord.cluster.port"),
                checkOptional(settings));
    }

    private static Map<OptionalProtocol, List<ListenerUrl>> checkOptional(NodeSettings settings) {
        Map<OptionalProtocol, List<ListenerUrl>> ports = new EnumMap<>(OptionalProtocol.class);
        Set<InetSocketAddress> seen = new HashSet<>();
        settings.optionalPorts()
                .forEach((protocol, urls) -> ports.put(
                        protocol,
                        urls.stream().map(url -> check(protocol, url, seen)).toList()));
        return ports;
    }

    private static ListenerUrl check(OptionalProtocol protocol, ListenerUrl url, Set<InetSocketAddress> seen) {
        String setting = protocol.listenersSetting() + " (" + url + ")";
        if (url.port() != 0 && !seen.add(new InetSocketAddress(url.host(), url.port())))
            throw new SettingsException("port " + url.port() + " is given twice: change " + protocol.setting() + " or "
                    + protocol.listenersSetting());
        return url.withPort(
                url.isLikeGrpc()
                        ? FreePort.check(url.host(), url.port(), protocol.flag(), protocol.setting())
                        : FreePort.bind(url.host(), url.port(), setting, setting));
    }

    /**
     * Like {@link #check}, with retries, after an aborted start in this process whose ports may take a moment to close.
     *
     * @param pause runs before each retry
     */
    static Addresses checkAgain(NodeSettings settings, Runnable pause) {
        for (int tries = 1; ; tries++) {
            try {
                return check(settings);
            } catch (StartFailedException taken) {
                if (tries == TRIES_MAX) throw taken;
                pause.run();
            }
        }
    }
}
