package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord queue purge}. */
@Command(
        name = "purge",
        description = "Remove a work queue's ready and delayed messages. Those that consumers hold stay.",
        footer = {"", "Example:", "  akkord queue purge jobs"})
final class QueuePurgeCommand extends NodeCommand {

    @Parameters(paramLabel = "QUEUE", description = "The queue's name.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        PurgeQueueRequest request = PurgeQueueRequest.newBuilder().setName(name).build();
        try (AkkordClient client = connection.open()) {
            long removed = client.call(QueueAdminMethods.PURGE, request).getRemoved();
            out().println("Removed " + Quantities.count(removed, "message") + " from queue " + name + ".");
        }
        return 0;
    }
}
