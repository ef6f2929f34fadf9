package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.CanStopRequest;
import akkord.protocol.grpc.v1.CanStopResponse;
import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord cluster can-stop}. */
@Command(
        name = "can-stop",
        description = "Check that a node can stop now without writes being refused. Exits with 0 only if it can.",
        footer = {
            "",
            "Without the node, each of its partitions must keep min.insync.replicas in sync,",
            "and the journal a majority of its voters.",
            "",
            "Example:",
            "  akkord cluster can-stop 3 && akkord stop --data /var/lib/akkord"
        })
final class ClusterCanStopCommand extends ReportCommand {

    @Option(
            names = "--ignore-low-replication",
            description = "Ignore partitions that can never spare a replica, such as those with only one,"
                    + " and a journal with one voter.")
    private boolean ignoreLowReplication;

    @Parameters(paramLabel = "N", description = "The node's id.")
    private int node;

    @Override
    public Integer call() throws InterruptedException {
        CanStopResponse answer;
        try (AkkordClient client = connection.open()) {
            answer = client.call(
                    ClusterMethods.CAN_STOP,
                    CanStopRequest.newBuilder()
                            .setId(node)
                            .setIgnoreLowReplication(ignoreLowReplication)
                            .build());
        }
        PrintWriter out = out();
        if (isJson()) out.println(MessageJson.of(answer));
        else print(answer, out);
        out.flush();
        if (answer.getCanStop()) return 0;
        throw new CommandFailedException("Node " + node + " cannot stop without writes being refused. "
                + (answer.getTransient()
                        ? "Wait until the other nodes are up and in sync."
                        : "Waiting does not help: add replicas, or accept that with --ignore-low-replication."));
    }

    private void print(CanStopResponse answer, PrintWriter out) {
        if (answer.getCanStop()) out.println("Node " + node + " can stop.");
        answer.getReasonsList().forEach(out::println);
        if (answer.getMoreReasons() > 0)
            out.println("and " + Quantities.count(answer.getMoreReasons(), "more partition"));
    }
}
