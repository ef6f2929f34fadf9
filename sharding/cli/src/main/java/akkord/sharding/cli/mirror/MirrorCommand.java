package akkord.sharding.cli.mirror;

import akkord.sharding.cli.Invocation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code akkord mirror}: names its subcommands. */
@Command(
        name = "mirror",
        description = "Copy topics from Kafka or another Akkord with the same offsets, and take over from it.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            MirrorCreateCommand.class, MirrorListCommand.class, MirrorDescribeCommand.class, MirrorAlterCommand.class,
            MirrorPauseCommand.class, MirrorResumeCommand.class, MirrorVerifyCommand.class, MirrorPromoteCommand.class,
            MirrorDeleteCommand.class
        })
public final class MirrorCommand implements Runnable {

    /** The node may have to wait for several servers of the source in turn. */
    static final Duration ANSWER_WITHIN = Duration.ofMinutes(5);

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        throw Invocation.misuse(
                spec,
                "Say what to do with mirrors: create, list, describe, alter, pause, resume, verify, promote or delete.");
    }
}
