package akkord.sharding.cli.transaction;

import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.OpenTransaction;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.Message;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code akkord transaction list}. */
@Command(
        name = "list",
        description = {
            "List the last transaction of each writer, by its transactional id.",
            "With --topic: those that are open in its partitions, where readers of committed records wait for their end. One "
                    + "without a transactional id hangs: no coordinator knows of it, and 'transaction abort' ends it."
        },
        footer = {"", "Examples:", "  akkord transaction list", "  akkord transaction list --topic orders"})
final class TransactionListCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "What is open in the partitions of this topic.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "With --topic: in this one only.")
    private @Nullable Integer partition;

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        if (topic == null && partition != null) throw Invocation.misuse(spec, "--partition needs --topic.");
        try (AkkordClient client = connection.open()) {
            if (topic == null) {
                List<TransactionSummary> all = client.call(
                                TransactionsMethods.LIST, ListTransactionsRequest.getDefaultInstance())
                        .getTransactionsList();
                print(all, table(all), "There are no transactions.");
            } else {
                List<OpenTransaction> open = client.call(TransactionsMethods.LIST_OPEN, inTopic(topic))
                        .getTransactionsList();
                print(open, openTable(open), "No transaction is open there.");
            }
        }
        return 0;
    }

    private ListOpenTransactionsRequest inTopic(String name) {
        ListOpenTransactionsRequest.Builder request =
                ListOpenTransactionsRequest.newBuilder().setTopic(name);
        if (partition != null) request.setPartition(partition);
        return request.build();
    }

    private void print(List<? extends Message> found, Table table, String none) {
        PrintWriter out = Invocation.out(spec);
        if (output == OutputFormat.JSON) out.println(MessageJson.of(found));
        else if (found.isEmpty()) Invocation.err(spec).println(none);
        else table.print(out);
    }

    private static Table table(List<TransactionSummary> transactions) {
        Table table = new Table("TRANSACTIONAL ID", "STATE", "PRODUCER", "OPEN SINCE");
        for (TransactionSummary each : transactions)
            table.row(
                    each.getTransactionalId(),
                    each.getState(),
                    each.getProducerId(),
                    each.hasStartedMs() ? Instant.ofEpochMilli(each.getStartedMs()) : "");
        return table;
    }

    private static Table openTable(List<OpenTransaction> transactions) {
        Table table = new Table("PARTITION", "FIRST OFFSET", "LAST WRITE", "PRODUCER", "TRANSACTIONAL ID");
        for (OpenTransaction each : transactions)
            table.row(
                    each.getPartition(),
                    each.getFirstOffset(),
                    Instant.ofEpochMilli(each.getLastTimestampMs()),
                    each.getProducerId(),
                    each.getTransactionalId().isEmpty() ? "none: it hangs" : each.getTransactionalId());
        return table;
    }
}
