package akkord.sharding.cli.transaction;

import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.HangingTransaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord transaction abort}. */
@Command(
        name = "abort",
        description = {
            "End an open transaction by force. Its writer is refused from then on, until it begins another.",
            "One that hangs, because no coordinator knows of it, is named by where 'transaction list --topic' shows it."
        },
        footer = {
            "",
            "Examples:",
            "  akkord transaction abort billing-1",
            "  akkord transaction abort --topic orders --partition 2 --producer 4711"
        })
final class TransactionAbortCommand extends NodeCommand {

    @Parameters(paramLabel = "ID", arity = "0..1", description = "The transactional id.")
    private @Nullable String id;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Where it hangs.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "Which partition of the topic.")
    private @Nullable Integer partition;

    @Option(names = "--producer", paramLabel = "N", description = "The id of its producer.")
    private @Nullable Long producer;

    @Override
    public Integer call() throws InterruptedException {
        ForceAbortRequest request = request();
        try (AkkordClient client = connection.open()) {
            client.call(
                    TransactionsMethods.FORCE_ABORT,
                    request.hasHanging() ? request : ofOpenTransaction(client, request));
            out().println(
                            request.hasHanging()
                                    ? "Aborted the transaction of producer " + producer + "."
                                    : "Aborted transaction " + id + ".");
        }
        return 0;
    }

    /** Keeps a late copy of the request from aborting a later transaction of the id. */
    private static ForceAbortRequest ofOpenTransaction(AkkordClient client, ForceAbortRequest request)
            throws InterruptedException {
        DescribeTransactionRequest describe = DescribeTransactionRequest.newBuilder()
                .setTransactionalId(request.getTransactionalId())
                .build();
        long startedMillis = client.call(TransactionsMethods.DESCRIBE, describe)
                .getTransaction()
                .getStartedMs();
        return request.toBuilder().setIfStartedMs(startedMillis).build();
    }

    private ForceAbortRequest request() {
        boolean isPlaced = topic != null || partition != null || producer != null;
        if (id != null && !isPlaced)
            return ForceAbortRequest.newBuilder().setTransactionalId(id).build();
        if (id != null || topic == null || partition == null || producer == null)
            throw misuse("Say which: a transactional id, or --topic, --partition and --producer.");
        return ForceAbortRequest.newBuilder()
                .setHanging(HangingTransaction.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition)
                        .setProducerId(producer))
                .build();
    }
}
