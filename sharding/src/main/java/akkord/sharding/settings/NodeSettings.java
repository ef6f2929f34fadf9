package akkord.sharding.settings;

import akkord.protocol.net.ListenerUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The typed settings of the block {@code akkord} that a node needs before it starts. A port of 0 means any free port.
 *
 * @param dataFolders further folders, for records only
 * @param host the address that the listeners bind to
 * @param advertisedHost the address given to clients and other nodes
 * @param optionalPorts the ports of the optional protocols that are on
 * @param roles this node's roles in the cluster, such as {@code controller}
 * @param flushBeforeAck {@code akkord.durability = disk}
 */
public record NodeSettings(
        int nodeId,
        Path dataFolder,
        List<Path> dataFolders,
        String host,
        String advertisedHost,
        @Nullable String rack,
        boolean flushBeforeAck,
        String logLevel,
        int kafkaPort,
        int grpcPort,
        int clusterPort,
        Map<OptionalProtocol, List<ListenerUrl>> optionalPorts,
        List<HostPort> join,
        List<String> roles,
        Joining joining,
        Bounds bounds) {

    /** The role of the nodes that vote in the journal. */
    public static final String CONTROLLER_ROLE = "controller";

    /**
     * The settings for joining; see {@code akkord.cluster} in reference.conf.
     *
     * @param timeout the timeout for finding a cluster
     * @param takenInWithin the timeout for being admitted afterwards
     */
    public record Joining(
            Duration timeout,
            Duration takenInWithin,
            Duration askInterval,
            Duration lookAround,
            Duration formPromise,
            Duration clockSkewMax,
            Duration voterCheckInterval) {}

    /** The timeouts and queue limits of the node's own components. */
    public record Bounds(
            Duration startStepTimeout,
            int startAwaitedReplicasMax,
            Duration handOverTimeout,
            Duration stopFarewell,
            Duration closeTimeout,
            Duration controllerAskTimeout,
            int controllerWaitingMax,
            int controllerAskedMax,
            Duration controllerRestartBackoff,
            Duration controllerAnnounceInterval,
            Duration subscribeRetry,
            int metadataWaitingMax,
            int reconcileInFlightMax,
            int reconcileRequestedMax,
            Duration reconcileRetry,
            int eventsRememberedMax) {}

    /** Whether this node votes in the journal. */
    public boolean controllerRole() {
        return roles.contains(CONTROLLER_ROLE);
    }

    /** A copy with these ports. */
    public NodeSettings withPorts(int kafka, int grpc, int cluster, Map<OptionalProtocol, List<ListenerUrl>> optional) {
        return with(kafka, grpc, cluster, optional, joining);
    }

    /** A copy with this timeout for finding the cluster. */
    public NodeSettings withJoinTimeout(Duration timeout) {
        return with(
                kafkaPort,
                grpcPort,
                clusterPort,
                optionalPorts,
                new Joining(
                        timeout,
                        joining.takenInWithin,
                        joining.askInterval,
                        joining.lookAround,
                        joining.formPromise,
                        joining.clockSkewMax,
                        joining.voterCheckInterval));
    }

    private NodeSettings with(
            int kafka, int grpc, int cluster, Map<OptionalProtocol, List<ListenerUrl>> optional, Joining finding) {
        return new NodeSettings(
                nodeId,
                dataFolder,
                dataFolders,
                host,
                advertisedHost,
                rack,
                flushBeforeAck,
                logLevel,
                kafka,
                grpc,
                cluster,
                optional,
                join,
                roles,
                finding,
                bounds);
    }
}
