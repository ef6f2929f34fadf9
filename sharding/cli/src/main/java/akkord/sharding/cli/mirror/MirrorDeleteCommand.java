package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror delete}. */
@Command(
        name = "delete",
        description = "Delete a mirror with its credentials. Its promoted topics stay.",
        footer = {"", "Example:", "  akkord mirror delete old"})
final class MirrorDeleteCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(
            names = "--delete-topics",
            description = "Also delete its topics here that are not promoted, and its snapshot of a site.")
    private boolean deletesTopics;

    @Override
    public Integer call() throws InterruptedException {
        DeleteMirrorRequest request = DeleteMirrorRequest.newBuilder()
                .setName(name)
                .setDeleteTopics(deletesTopics)
                .build();
        try (AkkordClient client = connection.open()) {
            int topics = client.call(MirrorsMethods.DELETE, request, MirrorCommand.ANSWER_WITHIN)
                    .getDeletedTopicsCount();
            out().println("Deleted mirror " + name + (topics == 0 ? "" : " and " + Quantities.count(topics, "topic"))
                    + ".");
        }
        return 0;
    }
}
