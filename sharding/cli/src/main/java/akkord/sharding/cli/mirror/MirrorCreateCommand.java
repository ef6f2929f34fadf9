package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.snapshot.SiteFailover;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror create}. */
@Command(
        name = "create",
        description = "Begin to copy topics from a cluster that speaks Kafka's protocol, with the same offsets.",
        footer = {
            "",
            "The topics are read-only here until `akkord mirror promote`.",
            "",
            "Example:",
            "  akkord mirror create old --from kafka.example.org:9092 --topics 'orders.*'"
        })
final class MirrorCreateCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(
            names = "--from",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Kafka ports of the source, separated by commas.")
    private String servers = "";

    @Option(
            names = "--site",
            paramLabel = "HOST:PORT",
            description = "gRPC ports of a source that is Akkord: also copy its queues, users and all other state.")
    private String site = "";

    @Option(
            names = "--client-properties",
            paramLabel = "FILE",
            description = "A Kafka client's properties, for TLS and SASL at the source.")
    private @Nullable Path properties;

    @Option(
            names = "--topics",
            paramLabel = "PATTERN",
            description = "A regular expression for the whole name (default: all topics).")
    private String topics = "";

    @Option(names = "--groups", paramLabel = "PATTERN", description = "The groups whose offsets follow (default: all).")
    private String groups = "";

    @Option(
            names = "--max-rate",
            paramLabel = "BYTES",
            converter = RateConverter.class,
            description = "The most bytes a second, such as 20MiB (default: no limit).")
    private long rate;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "The replication factor here (default: the source's, at most the number of nodes).")
    private int replicas;

    @Option(names = "--acls", description = "Let the ACLs of these topics, of groups and of transactional ids follow.")
    private boolean acls;

    @Option(
            names = "--schemas",
            paramLabel = "URL",
            description = "Let the schemas of this registry follow, with their ids.")
    private String registry = "";

    @Option(
            names = "--existing-topics",
            description = "Take over the topics that exist here, and copy only what they lack.")
    private boolean existing;

    @Option(
            names = "--skip-lost-records",
            description = "Continue, instead of stopping, where the source deletes records before they are copied.")
    private boolean skipsLost;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CreateMirrorRequest request = CreateMirrorRequest.newBuilder()
                .setName(name)
                .setSource(
                        ClientProperties.source(servers, properties).toBuilder().setSite(site))
                .setTopics(topics)
                .setGroups(groups)
                .setMaxBytesPerSecond(rate)
                .setReplicationFactor(replicas)
                .setAcls(acls)
                .setSchemaRegistry(registry)
                .setExistingTopics(existing)
                .setSkipLostRecords(skipsLost)
                .build();
        try (AkkordClient client = connection.open()) {
            MirrorDescription mirror = client.call(MirrorsMethods.CREATE, request, MirrorCommand.ANSWER_WITHIN);
            PrintWriter out = out();
            out.println("Created mirror " + name + ": it copies " + MirrorText.size(mirror.getSummary()) + " from "
                    + servers + ".");
            if (mirror.getPartitionsCount() == 0)
                out.println("No topic that the source shows matches yet; new ones will follow.");
            MirrorText.printNotes(mirror.getNotesList(), out);
            if (!site.isEmpty()) checkSite(client);
        }
        return 0;
    }

    private void checkSite(AkkordClient client) throws InterruptedException {
        try {
            new SiteFailover(client, name).check();
            out().println("It has a first snapshot of the rest of the site, which `akkord mirror promote` restores.");
        } catch (IOException | ServerRefusedException failed) {
            throw new CommandFailedException(
                    "The mirror copies topics, but a promotion could not restore the rest of the site now: "
                            + failed.getMessage());
        }
    }
}
