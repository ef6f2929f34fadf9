package akkord.sharding.node;

import akkord.sharding.settings.NodeSettings;

/** The ports of a node that starts: those of its settings, or free ones where the settings say 0. */
record Addresses(int grpcPort, int kafkaPort, int clusterPort) {

    private static final int TRIES_MAX = 100;

    /** @throws StartFailedException one of them is taken; nothing has been started then */
    static Addresses check(NodeSettings settings) {
        return new Addresses(
                FreePort.check(settings.host(), settings.grpcPort(), "--grpc-port", "akkord.grpc.port"),
                FreePort.check(settings.host(), settings.kafkaPort(), "--kafka-port", "akkord.kafka.port"),
                FreePort.check(settings.host(), settings.clusterPort(), "--cluster-port", "akkord.cluster.port"));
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
