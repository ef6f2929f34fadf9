package akkord.sharding.cli.topic;

import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord topic create}. */
@Command(
        name = "create",
        description = "Create a topic; returns once every partition has a leader that serves.",
        footer = {"", "Example:", "  akkord topic create orders --partitions 6 --config retention.ms=86400000"})
final class TopicCreateCommand extends NodeCommand {

    @Parameters(paramLabel = "TOPIC", description = "The name: letters, digits, '.', '_' and '-', at most 249.")
    private String name = "";

    @Option(names = "--partitions", paramLabel = "N", description = "How many (default: the node's num.partitions).")
    private int partitions;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description =
                    "Replicas of each partition (default: 3, or default.replication.factor; a smaller cluster adds them as it grows).")
    private int replicationFactor;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "A setting of the topic; may be repeated.")
    private final Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--dry-run", description = "Check everything, create nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--partitions", partitions, 1);
        requireAtLeast("--replication-factor", replicationFactor, 1);
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicationFactor(replicationFactor)
                .putAllConfig(config)
                .setValidateOnly(dryRun)
                .build();
        try (AkkordClient client = connection.open()) {
            TopicDescription topic = client.call(TopicsMethods.CREATE, request).getTopic();
            int made = dryRun && topic.getPartitionsCount() == 0 ? partitions : topic.getPartitionsCount();
            String counted = made == 0 ? "" : " with " + Quantities.count(made, "partition");
            out().println((dryRun ? "Would create topic " : "Created topic ") + name + counted + ".");
        }
        return 0;
    }
}
