package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.client.AkkordClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord mirror resume}. */
@Command(
        name = "resume",
        description = "Continue a paused mirror, and let stopped partitions try again.",
        footer = {"", "Example:", "  akkord mirror resume old"})
final class MirrorResumeCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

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
        Invocation.out(spec).println("Resumed mirror " + name + ".");
        return 0;
    }
}
