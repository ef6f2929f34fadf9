package akkord.sharding.cli.topic;

import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord topic delete}. */
@Command(
        name = "delete",
        description = "Delete topics with all their records. The first that cannot be deleted ends the command.",
        footer = {"", "Example:", "  akkord topic delete orders"})
final class TopicDeleteCommand extends NodeCommand {

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The names of the topics.")
    private final List<String> names = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            for (String name : names) {
                DeleteTopicRequest request =
                        DeleteTopicRequest.newBuilder().setName(name).build();
                client.call(TopicsMethods.DELETE, request);
                out().println("Deleted topic " + name + ".");
            }
        }
        return 0;
    }
}
