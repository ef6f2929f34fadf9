package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.QueueKind;
import akkord.protocol.grpc.v1.QueueSettings;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.QueueMethods;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord queue create}. */
@Command(
        name = "create",
        description = "Create a work queue. Changes nothing if it exists with the same settings.",
        footer = {"", "Example:", "  akkord queue create jobs --delivery-limit 5 --retry 10s --dead-letter-queue failed"
        })
final class QueueCreateCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "QUEUE", description = "The name: any text of 1 to 255 bytes.")
    private String name = "";

    @Option(names = "--temporary", description = "Keep it in one node's memory. It is lost when that node stops.")
    private boolean temporary;

    @Option(names = "--auto-delete", description = "Delete the temporary queue when its last consumer has gone.")
    private boolean autoDelete;

    @Option(
            names = "--delete-unused-after",
            paramLabel = "DURATION",
            converter = Millis.class,
            description = "Delete the queue after this time without consumers, such as 30m.")
    private @Nullable Long unusedMillis;

    @Option(
            names = "--max-length",
            paramLabel = "N",
            description = "The most ready messages. Above it, the oldest are dropped.")
    private @Nullable Long lengthMax;

    @Option(names = "--reject-when-full", description = "At --max-length, refuse new messages instead.")
    private boolean rejectWhenFull;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            converter = Millis.class,
            description = "How long a message may wait once it is due.")
    private @Nullable Long ttlMillis;

    @Option(
            names = "--max-priority",
            paramLabel = "N",
            description = "Deliver by the header akkord-priority, from N (at most 255) down to 0.")
    private int priorityMax;

    @Option(
            names = "--delivery-limit",
            paramLabel = "N",
            description = "The most deliveries of a message (default: no limit).")
    private @Nullable Integer deliveryLimit;

    @Option(
            names = "--retry",
            paramLabel = "DURATION",
            converter = Millis.class,
            description = "The pause after a message's first failed delivery, doubled after each further one.")
    private long retryMillis;

    @Option(
            names = "--max-retry",
            paramLabel = "DURATION",
            converter = Millis.class,
            description = "The longest pause (default: 1h).")
    private @Nullable Long retryMillisMax;

    @Option(names = "--single-active-consumer", description = "Only the oldest consumer gets messages.")
    private boolean singleActiveConsumer;

    @Option(
            names = "--dead-letter-queue",
            paramLabel = "QUEUE",
            description = "The durable queue that gets rejected, expired and dropped messages.")
    private String deadLetterQueue = "";

    @Override
    public Integer call() throws InterruptedException {
        if (autoDelete && !temporary) throw Invocation.misuse(spec, "--auto-delete needs --temporary.");
        if (rejectWhenFull && lengthMax == null)
            throw Invocation.misuse(spec, "--reject-when-full needs --max-length.");
        if (lengthMax != null) Invocation.requireAtLeast(spec, "--max-length", lengthMax, 0);
        if (deliveryLimit != null) Invocation.requireAtLeast(spec, "--delivery-limit", deliveryLimit, 1);
        CreateQueueRequest request = CreateQueueRequest.newBuilder()
                .setName(name)
                .setSettings(settings())
                .build();
        try (AkkordClient client = connection.open()) {
            QueueSummary queue = client.call(QueueMethods.CREATE, request).getQueue();
            boolean hasOtherName =
                    !queue.getTopic().isEmpty() && !queue.getTopic().equals(name);
            Invocation.out(spec)
                    .println("Queue " + name + " is ready" + (hasOtherName ? ", in topic " + queue.getTopic() : "")
                            + ".");
        }
        return 0;
    }

    private QueueSettings settings() {
        QueueSettings.Builder settings = QueueSettings.newBuilder()
                .setKind(temporary ? QueueKind.QUEUE_KIND_TEMPORARY : QueueKind.QUEUE_KIND_DURABLE)
                .setAutoDelete(autoDelete)
                .setRejectWhenFull(rejectWhenFull)
                .setMaxPriority(priorityMax)
                .setRetryMs(retryMillis)
                .setSingleActiveConsumer(singleActiveConsumer)
                .setDeadLetterQueue(deadLetterQueue);
        if (unusedMillis != null) settings.setUnusedMs(unusedMillis);
        if (lengthMax != null) settings.setMaxLength(lengthMax);
        if (ttlMillis != null) settings.setTtlMs(ttlMillis);
        if (deliveryLimit != null) settings.setDeliveryLimit(deliveryLimit);
        if (retryMillisMax != null) settings.setMaxRetryMs(retryMillisMax);
        return settings.build();
    }
}
