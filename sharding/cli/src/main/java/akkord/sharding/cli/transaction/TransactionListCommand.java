package akkord.sharding.cli.transaction;

import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.OpenTransaction;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.Message;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord transaction list}. */
@Command(
        name = "list",
        description = {
            "List the last transaction of each writer, by its transactional id.",
            "With --topic: those that are open in its partitions, where readers of committed records wait for their end. One "
                    + "without a transactional id hangs: no coordinator knows of it, and 'transaction abort' ends it."
        },
        footer = {"", "Examples:", "  akkord transaction list", "  akkord transaction list --topic orders"})
final class TransactionListCommand extends ReportCommand {

    @Option(names = "--topic", paramLabel = "TOPIC", description = "What is open in the partitions of this topic.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "With --topic: in this one only.")
    private @Nullable Integer partition;

    @Override
    public Integer call() throws InterruptedException {
        if (topic == null && partition != null) throw misuse("--partition needs --topic.");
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
        PrintWriter out = out();
        if (isJson()) out.println(MessageJson.of(found));
        else if (found.isEmpty()) err().println(none);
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
