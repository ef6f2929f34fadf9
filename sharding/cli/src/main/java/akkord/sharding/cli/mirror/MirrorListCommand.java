package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.ListMirrorsResponse;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code akkord mirror list}. */
@Command(
        name = "list",
        description = "List the mirrors with their lag.",
        footer = {"", "Example:", "  akkord mirror list"})
final class MirrorListCommand extends ReportCommand {

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            ListMirrorsResponse mirrors = client.call(
                    MirrorsMethods.LIST, ListMirrorsRequest.getDefaultInstance(), MirrorCommand.ANSWER_WITHIN);
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(mirrors));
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
