package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.BalanceMethods;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.PauseBalanceRequest;
import akkord.protocol.grpc.v1.ResumeBalanceRequest;
import akkord.protocol.grpc.v1.StartBalanceRequest;
import akkord.protocol.grpc.v1.UnpinTopicRequest;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.client.AkkordClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord cluster balance}. */
@Command(
        name = "balance",
        description = "Even out leaders, replicas, bytes and traffic now, show the plan, or pause the balancer.",
        footer = {
            "",
            "The cluster does this by itself some minutes after its nodes have changed.",
            "",
            "Example:",
            "  akkord cluster balance --dry-run"
        })
final class ClusterBalanceCommand extends ReportCommand {
    @ArgGroup
    private Action action = new Action();

    /** At most one of these. */
    static final class Action {
        @Option(names = "--dry-run", description = "Only show the spread, the moves, why, and how long they take.")
        boolean dryRun;

        @Option(names = "--pause", description = "Begin no move, and let copies under way stand still.")
        boolean pause;

        @Option(names = "--resume", description = "Go on after --pause.")
        boolean resume;

        @Option(
                names = "--unpin",
                paramLabel = "TOPIC",
                description = "Let the balancer move replicas of the topic that were placed by hand.")
        @Nullable
        String unpin;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            BalancePrinter.print(ask(client), output, out());
        }
        return 0;
    }

    private BalancePlan ask(AkkordClient client) throws InterruptedException {
        if (action.dryRun) return client.call(BalanceMethods.DESCRIBE, DescribeBalanceRequest.getDefaultInstance());
        if (action.pause) return client.call(BalanceMethods.PAUSE, PauseBalanceRequest.getDefaultInstance());
        if (action.resume) return client.call(BalanceMethods.RESUME, ResumeBalanceRequest.getDefaultInstance());
        if (action.unpin != null)
            return client.call(
                    BalanceMethods.UNPIN,
                    UnpinTopicRequest.newBuilder().setTopic(action.unpin).build());
        return client.call(BalanceMethods.START, StartBalanceRequest.getDefaultInstance());
    }
}
