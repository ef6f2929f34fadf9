package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror pause}. */
@Command(
        name = "pause",
        description = "Copy nothing until the mirror is resumed.",
        footer = {"", "Example:", "  akkord mirror pause old"})
final class MirrorPauseCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            client.call(
                    MirrorsMethods.PAUSE,
                    PauseMirrorRequest.newBuilder().setName(name).build(),
                    MirrorCommand.ANSWER_WITHIN);
        }
        out().println("Paused mirror " + name + ".");
        return 0;
    }
}
