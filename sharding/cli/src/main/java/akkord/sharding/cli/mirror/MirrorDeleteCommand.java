package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord mirror delete}. */
@Command(
        name = "delete",
        description = "Delete a mirror with its credentials. Its promoted topics stay.",
        footer = {"", "Example:", "  akkord mirror delete old"})
final class MirrorDeleteCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(names = "--delete-topics", description = "Also delete its topics here that are not promoted.")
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
            Invocation.out(spec)
                    .println("Deleted mirror " + name + (topics == 0 ? "" : " and " + Quantities.count(topics, "topic"))
                            + ".");
        }
        return 0;
    }
}
