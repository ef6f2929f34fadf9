package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.RemoveNodeRequest;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.client.AkkordClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
final class ClusterRemoveNodeCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "N", description = "The node's id.")
    private int node;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            client.call(
                    ClusterMethods.REMOVE_NODE,
                    RemoveNodeRequest.newBuilder().setId(node).build());
            Invocation.out(spec).println("Removed node " + node + ".");
        }
        return 0;
    }
}
