package akkord.sharding.cli.group;

import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code akkord group list}. */
@Command(
        name = "list",
        description = "List the consumer groups of the cluster.",
        footer = {"", "Example:", "  akkord group list --output json"})
final class GroupListCommand extends ReportCommand {

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            List<GroupSummary> groups = client.call(GroupsMethods.LIST, ListGroupsRequest.getDefaultInstance())
                    .getGroupsList();
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(groups));
            else if (groups.isEmpty()) err().println("There are no groups.");
            else table(groups).print(out);
        }
        return 0;
    }

    private static Table table(List<GroupSummary> groups) {
        Table table = new Table("GROUP", "STATE", "PROTOCOL", "TYPE");
        for (GroupSummary group : groups)
            table.row(
                    group.getName(),
                    group.getState(),
                    group.getProtocolType().isEmpty() ? "offsets only" : group.getProtocolType(),
                    group.getType());
        return table;
    }
}
