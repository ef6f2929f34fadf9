package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.ListMirrorsResponse;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code akkord mirror list}. */
@Command(
        name = "list",
        description = "List the mirrors with their lag.",
        footer = {"", "Example:", "  akkord mirror list"})
final class MirrorListCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            ListMirrorsResponse mirrors = client.call(
                    MirrorsMethods.LIST, ListMirrorsRequest.getDefaultInstance(), MirrorCommand.ANSWER_WITHIN);
            PrintWriter out = Invocation.out(spec);
            if (output == OutputFormat.JSON) out.println(MessageJson.of(mirrors));
            else if (mirrors.getMirrorsCount() == 0) out.println("There are no mirrors.");
            else print(mirrors, out);
        }
        return 0;
    }

    private static void print(ListMirrorsResponse mirrors, PrintWriter out) {
        Table table =
                new Table("MIRROR", "STATE", "SOURCE", "TOPICS", "PARTITIONS", "WAITING", "STOPPED", "LAG", "BEHIND");
        for (MirrorSummary mirror : mirrors.getMirrorsList())
            table.row(
                    mirror.getName(),
                    mirror.getState(),
                    mirror.getServers(),
                    mirror.getTopics(),
                    mirror.getPartitions(),
                    mirror.getWaitingPartitions(),
                    mirror.getStoppedPartitions(),
                    mirror.getLagRecords(),
                    MirrorText.seconds(mirror.getLagMs()));
        table.print(out);
    }
}
