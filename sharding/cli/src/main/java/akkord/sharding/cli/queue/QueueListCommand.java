package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.protocol.grpc.v1.QueueStatistics;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord queue list}. */
@Command(
        name = "list",
        description = "List the work queues with their messages and consumers.",
        footer = {"", "Example:", "  akkord queue list --output json"})
final class QueueListCommand extends ReportCommand {

    private static final int NAMES_PER_REQUEST = 200;

    @Option(names = "--names", description = "Do not count messages, which takes a request to each queue.")
    private boolean onlyNames;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            List<QueueSummary> listed = client.call(QueueAdminMethods.LIST, ListQueuesRequest.getDefaultInstance())
                    .getQueuesList();
            List<QueueSummary> queues = onlyNames ? listed : measured(client, listed);
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(queues));
            else if (queues.isEmpty()) err().println("There are no queues.");
            else if (onlyNames) queues.forEach(queue -> out.println(QueueText.printable(queue.getName())));
            else table(queues).print(out);
            for (QueueSummary queue : queues)
                if (queue.hasError())
                    err().println(QueueText.printable("Queue " + queue.getName() + " was not counted: "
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
