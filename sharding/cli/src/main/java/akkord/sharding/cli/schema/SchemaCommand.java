package akkord.sharding.cli.schema;

import akkord.sharding.cli.Invocation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code akkord schema}: names its subcommands. */
@Command(
        name = "schema",
        description = "Register, list, check, delete and import Avro, Protobuf and JSON schemas.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SchemaRegisterCommand.class,
            SchemaListCommand.class,
            SchemaGetCommand.class,
            SchemaCheckCommand.class,
            SchemaConfigCommand.class,
            SchemaDeleteCommand.class,
            SchemaImportCommand.class
        })
public final class SchemaCommand implements Runnable {

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        throw Invocation.misuse(
                spec, "Say what to do with schemas: register, list, get, check, config, delete or import.");
    }
}
