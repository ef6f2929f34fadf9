package akkord.sharding.node;

import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.OptionalProtocol;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The ports of a node that starts: those of its settings, or free ones where the settings say 0. */
record Addresses(int grpcPort, int kafkaPort, int clusterPort, Map<OptionalProtocol, Integer> optionalPorts) {

    private static final int TRIES_MAX = 100;

    /** For a node without optional protocols. */
    Addresses(int grpcPort, int kafkaPort, int clusterPort) {
        this(grpcPort, kafkaPort, clusterPort, Map.of());
    }

    boolean isOn(OptionalProtocol protocol) {
        return optionalPorts.containsKey(protocol);
    }

    /** The port of a protocol that is on. */
    int port(OptionalProtocol protocol) {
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

    private static Map<OptionalProtocol, Integer> checkOptional(NodeSettings settings) {
        Map<OptionalProtocol, Integer> ports = new EnumMap<>(OptionalProtocol.class);
        settings.optionalPorts()
                .forEach((protocol, port) -> ports.put(
                        protocol, FreePort.check(settings.host(), port, protocol.flag(), protocol.setting())));
        return ports;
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
