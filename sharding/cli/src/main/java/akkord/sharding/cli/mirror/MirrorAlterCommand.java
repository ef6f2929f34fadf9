package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror alter}. */
@Command(
        name = "alter",
        description = "Change a mirror's rate, patterns or login.",
        footer = {"", "Example:", "  akkord mirror alter old --max-rate 50MiB"})
final class MirrorAlterCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "Ports of the same source. Replaces the client properties too.")
    private @Nullable String servers;

    @Option(
            names = "--site",
            paramLabel = "HOST:PORT",
            description = "gRPC ports of the source, to cover its whole site; needs --from.")
    private String site = "";

    @Option(names = "--client-properties", paramLabel = "FILE", description = "The new properties; needs --from.")
    private @Nullable Path properties;

    @Option(
            names = "--topics",
            paramLabel = "PATTERN",
            description = "The topics that are added from now on. Mirrored ones stay.")
    private @Nullable String topics;

    @Option(names = "--groups", paramLabel = "PATTERN", description = "The groups whose offsets follow.")
    private @Nullable String groups;

    @Option(
            names = "--max-rate",
            paramLabel = "BYTES",
            converter = RateConverter.class,
            description = "The most bytes a second; 0 for no limit.")
    private @Nullable Long rate;

    @Option(
            names = "--skip-lost-records",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether to continue where the source deletes records before they are copied.")
    private @Nullable Boolean skipsLost;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (properties != null && servers == null) throw misuse("--client-properties needs --from.");
        if (!site.isEmpty() && servers == null) throw misuse("--site needs --from.");
        AlterMirrorRequest.Builder request = AlterMirrorRequest.newBuilder();
        if (servers != null)
            request.setSource(
                    ClientProperties.source(servers, properties).toBuilder().setSite(site));
        if (topics != null) request.setTopics(topics);
        if (groups != null) request.setGroups(groups);
        if (rate != null) request.setMaxBytesPerSecond(rate);
        if (skipsLost != null) request.setSkipLostRecords(skipsLost);
        if (request.getAllFields().isEmpty()) throw misuse("Say what to change.");
        try (AkkordClient client = connection.open()) {
            client.call(MirrorsMethods.ALTER, request.setName(name).build(), MirrorCommand.ANSWER_WITHIN);
        }
        out().println("Changed mirror " + name + ".");
        return 0;
    }
}
