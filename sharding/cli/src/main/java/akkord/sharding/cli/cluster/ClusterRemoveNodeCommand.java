package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.RemoveNodeRequest;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord cluster remove-node}. */
@Command(
        name = "remove-node",
        description = "Forget a node that has gone for good, so that its vote in the journal is not missed.",
        footer = {
            "",
            "Refused while the node is up or leaving. Replicas it still held are made anew",
            "on other nodes, as far as there are enough of them. Its id can be used",
            "again with an empty data folder.",
            "",
            "Example:",
            "  akkord cluster remove-node 3"
        })
final class ClusterRemoveNodeCommand extends NodeCommand {

    @Parameters(paramLabel = "N", description = "The node's id.")
    private int node;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            client.call(
                    ClusterMethods.REMOVE_NODE,
                    RemoveNodeRequest.newBuilder().setId(node).build());
            out().println("Removed node " + node + ".");
        }
        return 0;
    }
}
