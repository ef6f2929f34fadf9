package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.MoveReplicaRequest;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord cluster move-replica}. */
@Command(
        name = "move-replica",
        description = "Move a node's replica to another of its data folders, while it serves.",
        footer = {
            "",
            "It returns when the move has begun; `akkord cluster folders` shows how far it is,",
            "and `akkord cluster watch` tells its end.",
            "",
            "Example:",
            "  akkord cluster move-replica orders 3 --node 2 --to /disk2/akkord/log"
        })
final class ClusterMoveReplicaCommand extends NodeCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION", description = "The partition's number.")
    private int partition;

    @Option(names = "--node", paramLabel = "N", required = true, description = "Whose replica.")
    private int node;

    @Option(
            names = "--to",
            paramLabel = "FOLDER",
            required = true,
            description = "As `akkord cluster folders` shows it.")
    private String folder = "";

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open(address())) {
            client.call(
                    ClusterMethods.MOVE_REPLICA,
                    MoveReplicaRequest.newBuilder()
                            .setTopic(topic)
                            .setPartition(partition)
                            .setFolder(folder)
                            .build());
            out().println(topic + "-" + partition + " of node " + node + " is on its way to " + folder + ".");
        }
        return 0;
    }

    private ServerAddress address() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            for (NodeDescription one : client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance())
                    .getNodesList())
                if (one.getId() == node) return new ServerAddress(one.getHost(), one.getGrpcPort());
        }
        throw new CommandFailedException("There is no node " + node + ".");
    }
}
