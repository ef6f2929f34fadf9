package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.BalanceMethods;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.DrainNodeRequest;
import akkord.protocol.grpc.v1.UndrainNodeRequest;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord cluster drain}. */
@Command(
        name = "drain",
        description = "Move all replicas off a node, and wait until it holds none.",
        footer = {
            "",
            "The cluster goes on when this command is interrupted. Afterwards stop the node,",
            "and run `akkord cluster remove-node`.",
            "",
            "Example:",
            "  akkord cluster drain 3"
        })
final class ClusterDrainCommand extends ReportCommand {

    /** The limit of consecutive failed requests; a controller change causes one or two. */
    private static final int UNANSWERED_MAX = 10;

    @Parameters(paramLabel = "N", description = "The node's id.")
    private int node;

    @ArgGroup
    private Action action = new Action();

    /** At most one of these. */
    static final class Action {
        @Option(names = "--dry-run", description = "Only show what would move, and how long that takes.")
        boolean dryRun;

        @Option(names = "--no-wait", description = "End once the drain has begun.")
        boolean noWait;

        @Option(names = "--cancel", description = "Let the node take replicas again.")
        boolean cancel;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            BalancePlan plan = ask(client);
            if (!action.dryRun && !action.noWait && !action.cancel) plan = awaitDrained(client, plan);
            BalancePrinter.print(plan, output, out());
        }
        return 0;
    }

    private BalancePlan ask(AkkordClient client) throws InterruptedException {
        if (action.dryRun)
            return client.call(
                    BalanceMethods.DESCRIBE,
                    DescribeBalanceRequest.newBuilder().addDrained(node).build());
        if (action.cancel)
            return client.call(
                    BalanceMethods.UNDRAIN,
                    UndrainNodeRequest.newBuilder().setId(node).build());
        return client.call(
                BalanceMethods.DRAIN, DrainNodeRequest.newBuilder().setId(node).build());
    }

    private BalancePlan awaitDrained(AkkordClient client, BalancePlan first) throws InterruptedException {
        String told = "";
        for (BalancePlan plan = first; ; plan = next(client)) {
            int left = replicasLeft(plan);
            if (left == 0) {
                tell("Node " + node + " is drained. Stop it, then run: akkord cluster remove-node " + node + "\n");
                return plan;
            }
            List<String> lines = new ArrayList<>(plan.getObstaclesList());
            lines.add(
                    0,
                    "Node " + node + " holds " + Quantities.count(left, "replica")
                            + (plan.getPaused() ? "; the balancer is paused." : "."));
            String progress = String.join("\n  ", lines);
            if (!progress.equals(told)) tell(progress);
            told = progress;
        }
    }

    private int replicasLeft(BalancePlan plan) {
        return plan.getNodesList().stream()
                .filter(one -> one.getId() == node && one.getState().startsWith("drain"))
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(
                        "Node " + node + " is no longer being drained: that was cancelled, or the node was removed."))
                .getNow()
                .getReplicas();
    }

    private static BalancePlan next(AkkordClient client) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.call(
                        BalanceMethods.DESCRIBE,
                        DescribeBalanceRequest.newBuilder().setAwaitChange(true).build());
            } catch (ServerRefusedException refused) {
                boolean passes =
                        refused.code() == Status.Code.UNAVAILABLE || refused.code() == Status.Code.DEADLINE_EXCEEDED;
                if (!passes || attempt == UNANSWERED_MAX) throw refused;
            }
        }
    }

    private void tell(String line) {
        if (isJson()) return;
        PrintWriter out = out();
        out.println(line);
        out.flush();
    }
}
