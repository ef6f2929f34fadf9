package akkord.sharding.cli.transaction;

import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DescribeTransactionResponse;
import akkord.protocol.grpc.v1.TransactionPartition;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord transaction describe}. */
@Command(
        name = "describe",
        description = "Show a writer's last transaction: its state, the partitions it has written to, the groups whose "
                + "offsets are committed with it.",
        footer = {"", "Example:", "  akkord transaction describe billing-1"})
final class TransactionDescribeCommand extends ReportCommand {

    @Parameters(paramLabel = "ID", description = "The transactional id.")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
        DescribeTransactionRequest request =
                DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
        try (AkkordClient client = connection.open()) {
            DescribeTransactionResponse described = client.call(TransactionsMethods.DESCRIBE, request);
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(described));
            else print(described, out);
        }
        return 0;
    }

    private static void print(DescribeTransactionResponse described, PrintWriter out) {
        TransactionSummary transaction = described.getTransaction();
        out.println("transaction " + transaction.getTransactionalId() + ", " + transaction.getState() + ", producer "
                + transaction.getProducerId() + " in epoch " + described.getEpoch());
        if (transaction.hasStartedMs()) {
            Instant began = Instant.ofEpochMilli(transaction.getStartedMs());
            Duration timeout = Duration.ofMillis(Integer.toUnsignedLong(described.getTimeoutMs()));
            out.println("open since " + began + ", aborted at " + began.plus(timeout) + " if it is open then");
        }
        if (described.getPartitionsCount() > 0) {
            out.println();
            Table partitions = new Table("TOPIC", "PARTITION");
            for (TransactionPartition partition : described.getPartitionsList())
                partitions.row(partition.getTopic(), partition.getPartition());
            partitions.print(out);
        }
        if (described.getGroupsCount() > 0) {
            out.println();
            Table groups = new Table("OFFSETS OF GROUP");
            described.getGroupsList().forEach(groups::row);
            groups.print(out);
        }
    }
}
