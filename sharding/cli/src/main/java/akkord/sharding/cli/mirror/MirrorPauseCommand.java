package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.client.AkkordClient;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord mirror pause}. */
@Command(
        name = "pause",
        description = "Copy nothing until the mirror is resumed.",
        footer = {"", "Example:", "  akkord mirror pause old"})
final class MirrorPauseCommand implements Callable<Integer> {

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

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
        Invocation.out(spec).println("Paused mirror " + name + ".");
        return 0;
    }
}
