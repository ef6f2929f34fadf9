package akkord.sharding.cli.transaction;

import akkord.sharding.cli.Invocation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code akkord transaction}: names its subcommands. */
@Command(
        name = "transaction",
        description = "List, describe and abort transactions.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {TransactionListCommand.class, TransactionDescribeCommand.class, TransactionAbortCommand.class})
public final class TransactionCommand implements Runnable {

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        throw Invocation.misuse(spec, "Say what to do with transactions: list, describe or abort.");
    }
}
