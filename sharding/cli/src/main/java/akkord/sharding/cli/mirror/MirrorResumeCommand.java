package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror resume}. */
@Command(
        name = "resume",
        description = "Continue a paused mirror, and let stopped partitions try again.",
        footer = {"", "Example:", "  akkord mirror resume old"})
final class MirrorResumeCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(
            names = "--discard",
            description =
                    "Stopped partitions delete the records here that are not the source's, and skip those that it has deleted.")
    private boolean discards;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            client.call(
                    MirrorsMethods.RESUME,
                    ResumeMirrorRequest.newBuilder()
                            .setName(name)
                            .setDiscard(discards)
                            .build(),
                    MirrorCommand.ANSWER_WITHIN);
        }
        out().println("Resumed mirror " + name + ".");
        return 0;
    }
}
