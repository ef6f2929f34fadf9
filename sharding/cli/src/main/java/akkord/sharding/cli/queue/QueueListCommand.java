package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.protocol.grpc.v1.QueueStatistics;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code akkord queue list}. */
@Command(
        name = "list",
        description = "List the work queues with their messages and consumers.",
        footer = {"", "Example:", "  akkord queue list --output json"})
final class QueueListCommand implements Callable<Integer> {

    private static final int NAMES_PER_REQUEST = 200;

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--names", description = "Do not count messages, which takes a request to each queue.")
    private boolean onlyNames;

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            List<QueueSummary> listed = client.call(QueueAdminMethods.LIST, ListQueuesRequest.getDefaultInstance())
                    .getQueuesList();
            List<QueueSummary> queues = onlyNames ? listed : measured(client, listed);
            PrintWriter out = Invocation.out(spec);
            if (output == OutputFormat.JSON) out.println(MessageJson.of(queues));
            else if (queues.isEmpty()) Invocation.err(spec).println("There are no queues.");
            else if (onlyNames) queues.forEach(queue -> out.println(QueueText.printable(queue.getName())));
            else table(queues).print(out);
            for (QueueSummary queue : queues)
                if (queue.hasError())
                    Invocation.err(spec)
                            .println(QueueText.printable("Queue " + queue.getName() + " was not counted: "
                                    + queue.getError().getMessage() + "."));
        }
        return 0;
    }

    /** Leaves out the queues that were deleted meanwhile. */
    private static List<QueueSummary> measured(AkkordClient client, List<QueueSummary> listed)
            throws InterruptedException {
        List<QueueSummary> measured = new ArrayList<>();
        for (int from = 0; from < listed.size(); from += NAMES_PER_REQUEST) {
            List<QueueSummary> page = listed.subList(from, Math.min(listed.size(), from + NAMES_PER_REQUEST));
            MeasureQueuesRequest request = MeasureQueuesRequest.newBuilder()
                    .addAllNames(page.stream().map(QueueSummary::getName).toList())
                    .build();
            List<QueueSummary> counted =
                    client.call(QueueAdminMethods.MEASURE, request).getQueuesList();
            for (int i = 0; i < page.size(); i++) {
                QueueSummary queue = counted.get(i);
                if (!queue.hasError()) measured.add(queue);
                else if (!queue.getError().getReason().equals("UNKNOWN_TOPIC_OR_PARTITION"))
                    measured.add(
                            page.get(i).toBuilder().setError(queue.getError()).build());
            }
        }
        return measured;
    }

    private static Table table(List<QueueSummary> queues) {
        Table table = new Table("QUEUE", "KIND", "READY", "HELD", "DELAYED", "CONSUMERS");
        for (QueueSummary queue : queues) {
            String name = QueueText.printable(queue.getName());
            QueueStatistics now = queue.getStatistics();
            if (queue.hasError()) table.row(name, QueueText.kind(queue), "-", "-", "-", "-");
            else
                table.row(
                        name,
                        QueueText.kind(queue),
                        now.getReady(),
                        now.getHeld(),
                        now.getDelayed(),
                        now.getConsumers());
        }
        return table;
    }
}
