package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord queue delete}. */
@Command(
        name = "delete",
        description = "Delete work queues with their messages. The first that cannot be deleted ends the command.",
        footer = {"", "Example:", "  akkord queue delete jobs --if-empty"})
final class QueueDeleteCommand extends NodeCommand {

    @Parameters(paramLabel = "QUEUE", arity = "1..*", description = "The names of the queues.")
    private final List<String> names = new ArrayList<>();

    @Option(names = "--if-unused", description = "Refuse if the queue has consumers.")
    private boolean ifUnused;

    @Option(names = "--if-empty", description = "Refuse if the queue has messages.")
    private boolean ifEmpty;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            for (String name : names) {
                DeleteQueueRequest request = DeleteQueueRequest.newBuilder()
                        .setName(name)
                        .setIfUnused(ifUnused)
                        .setIfEmpty(ifEmpty)
                        .build();
                long removed = client.call(QueueAdminMethods.DELETE, request).getRemoved();
                out().println("Deleted queue " + name + " with " + Quantities.count(removed, "ready message") + ".");
            }
        }
        return 0;
    }
}
