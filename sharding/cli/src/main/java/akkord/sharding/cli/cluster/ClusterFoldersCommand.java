package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeFoldersRequest;
import akkord.protocol.grpc.v1.DescribeFoldersResponse;
import akkord.protocol.grpc.v1.FolderDescription;
import akkord.protocol.grpc.v1.FolderReplica;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord cluster folders}. */
@Command(
        name = "folders",
        description = "Show the data folders of the nodes: space, replicas, and those on their way.",
        footer = {"", "Examples:", "  akkord cluster folders", "  akkord cluster folders --node 2 --replicas"})
final class ClusterFoldersCommand extends NodeCommand {

    @Option(names = "--node", paramLabel = "N", description = "Only of this node.")
    private @Nullable Integer only;

    @Option(names = "--replicas", description = "Also each replica.")
    private boolean replicas;

    @Override
    public Integer call() throws InterruptedException {
        Table folders = new Table("NODE", "FOLDER", "FREE", "OF", "REPLICAS", "SIZE", "ARRIVING", "STATUS");
        Table each = new Table("NODE", "REPLICA", "FOLDER", "SIZE", "LAG", "STATUS");
        for (NodeDescription node : nodes()) {
            try (AkkordClient client = connection.open(new ServerAddress(node.getHost(), node.getGrpcPort()))) {
                DescribeFoldersResponse described =
                        client.call(ClusterMethods.DESCRIBE_FOLDERS, DescribeFoldersRequest.getDefaultInstance());
                described.getFoldersList().forEach(folder -> add(node.getId(), folder, folders, each));
            }
        }
        PrintWriter out = out();
        folders.print(out);
        if (!replicas) return 0;
        out.println();
        each.print(out);
        return 0;
    }

    private List<NodeDescription> nodes() throws InterruptedException {
        Integer wanted = only;
        try (AkkordClient client = connection.open()) {
            List<NodeDescription> nodes =
                    client
                            .call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance())
                            .getNodesList()
                            .stream()
                            .filter(node -> wanted == null ? node.getStatus().equals("up") : node.getId() == wanted)
                            .toList();
            if (nodes.isEmpty()) throw new CommandFailedException("There is no node " + wanted + ".");
            return nodes;
        }
    }

    private static void add(int node, FolderDescription folder, Table folders, Table each) {
        long arriving = folder.getReplicasList().stream()
                .filter(FolderReplica::getArriving)
                .count();
        long bytes = folder.getReplicasList().stream()
                .mapToLong(FolderReplica::getBytes)
                .sum();
        folders.row(
                node,
                folder.getPath(),
                Quantities.size(folder.getUsableBytes()),
                Quantities.size(folder.getTotalBytes()),
                folder.getReplicasCount() - arriving,
                Quantities.size(bytes),
                arriving,
                folder.getFailure().isEmpty() ? "ok" : folder.getFailure());
        for (FolderReplica replica : folder.getReplicasList())
            each.row(
                    node,
                    replica.getTopic() + "-" + replica.getPartition(),
                    folder.getPath(),
                    Quantities.size(replica.getBytes()),
                    replica.getLag(),
                    replica.getArriving() ? "arriving" : "there");
    }
}
