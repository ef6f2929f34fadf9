package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.sharding.cli.EventPrinter;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord cluster watch}. */
@Command(
        name = "watch",
        description = "Print what happens in the cluster, a line an event, until interrupted.",
        footer = {"", "Example:", "  akkord cluster watch --last 20"})
final class ClusterWatchCommand extends NodeCommand {

    @Option(names = "--last", paramLabel = "N", description = "First the latest N events from before (default: 0).")
    private int last;

    @Option(names = "--max", paramLabel = "N", description = "End after N events.")
    private long max = Long.MAX_VALUE;

    @Option(
            names = "--output",
            paramLabel = "text|json",
            description = "For people, or for programs, an object a line (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--last", last, 0);
        requireAtLeast("--max", max, 1);
        new EventPrinter(output, event -> true, ClusterWatchCommand::words).print(connection, last, max, out());
        return 0;
    }

    private static String words(ClusterEvent event) {
        return "node " + event.getNode() + "  " + event.getKind() + "  " + event.getMessage();
    }
}
