package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeClusterResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A connection to each node of a cluster. Thread-safe. */
public final class NodeClients implements AutoCloseable {

    /** The timeout of requests that a node answers from memory, so that a frozen node does not hold up the backup. */
    static final Duration AT_ONCE = Duration.ofSeconds(10);

    private final AkkordClient first;
    private final Function<ServerAddress, AkkordClient> connect;
    private final Map<ServerAddress, AkkordClient> clients = new ConcurrentHashMap<>();

    /** @param first is not closed by this class */
    public NodeClients(AkkordClient first, Function<ServerAddress, AkkordClient> connect) {
        this.first = first;
        this.connect = connect;
    }

    /** The nodes that are not down. The controller's node comes first, because it has the newest metadata. */
    public List<AkkordClient> running() throws InterruptedException {
        DescribeClusterResponse cluster = describe();
        // a single node keeps its existing connection, which may go through a forwarded port
        if (cluster.getNodesCount() == 1) return List.of(first);
        return cluster.getNodesList().stream()
                .filter(node -> !node.getStatus().equals("down"))
                .sorted(Comparator.comparing(node -> node.getId() != cluster.getControllerNode()))
                .map(node -> clients.computeIfAbsent(new ServerAddress(node.getHost(), node.getGrpcPort()), connect))
                .toList();
    }

    private DescribeClusterResponse describe() throws InterruptedException {
        Deque<AkkordClient> untried = new ArrayDeque<>(clients.values());
        for (AkkordClient node = first; ; node = untried.remove()) {
            try {
                return node.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance(), AT_ONCE);
            } catch (ServerRefusedException refused) {
                if (untried.isEmpty() || !Retries.isTransient(refused)) throw refused;
            }
        }
    }

    @Override
    public void close() {
        clients.values().forEach(AkkordClient::close);
    }
}
