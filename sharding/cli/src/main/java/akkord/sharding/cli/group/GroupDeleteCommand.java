package akkord.sharding.cli.group;

import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord group delete}. */
@Command(
        name = "delete",
        description = {
            "Delete groups that have no members, with their offsets.",
            "The first that cannot be deleted ends the command."
        },
        footer = {"", "Example:", "  akkord group delete billing"})
final class GroupDeleteCommand extends NodeCommand {

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The names of the groups.")
    private final List<String> names = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            for (String name : names) {
                client.call(
                        GroupsMethods.DELETE,
                        DeleteGroupRequest.newBuilder()
                                .setName(name)
                                .setIfRevision(revision(client, name))
                                .build());
                out().println("Deleted group " + name + ".");
            }
        }
        return 0;
    }

    /** Keeps a late copy of the request from deleting a later group of this name. */
    private static long revision(AkkordClient client, String name) throws InterruptedException {
        return client.call(
                        GroupsMethods.DESCRIBE,
                        DescribeGroupRequest.newBuilder().setName(name).build())
                .getRevision();
    }
}
