package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord queue purge}. */
@Command(
        name = "purge",
        description = "Remove a work queue's ready and delayed messages. Those that consumers hold stay.",
        footer = {"", "Example:", "  akkord queue purge jobs"})
final class QueuePurgeCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "QUEUE", description = "The queue's name.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        PurgeQueueRequest request = PurgeQueueRequest.newBuilder().setName(name).build();
        try (AkkordClient client = connection.open()) {
            long removed = client.call(QueueAdminMethods.PURGE, request).getRemoved();
            Invocation.out(spec)
                    .println("Removed " + Quantities.count(removed, "message") + " from queue " + name + ".");
        }
        return 0;
    }
}
