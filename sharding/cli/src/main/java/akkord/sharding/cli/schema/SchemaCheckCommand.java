package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.CheckSchemaResponse;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.sharding.cli.CommandFailedException;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code akkord schema check}. */
@Command(
        name = "check",
        description =
                "Check whether a subject would accept a schema, and register nothing. Exit code 1 if it is incompatible.",
        footer = {"", "Example:", "  akkord schema check orders-value order.avsc"})
final class SchemaCheckCommand implements Callable<Integer> {

    @Mixin
    private final SchemaFile schema = new SchemaFile();

    @Option(
            names = "--against",
            paramLabel = "N|latest",
            description = "Compare with this version (default: with those that the subject's level names).")
    private @Nullable String version;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws IOException, InterruptedException {
        CheckSchemaResponse verdict = call.ask(
                SchemasMethods.CHECK,
                CheckSchemaRequest.newBuilder()
                        .setSubject(schema.subject())
                        .setSchema(schema.read(call))
                        .setVersion(version == null ? 0 : call.version(version))
                        .build());
        String against = " with " + schema.subject() + " at level " + verdict.getCompatibility() + ".";
        if (verdict.getCompatible()) {
            call.say(verdict, "The schema is compatible" + against);
            return 0;
        }
        call.say(verdict, String.join(System.lineSeparator(), verdict.getProblemsList()));
        throw new CommandFailedException("The schema is incompatible" + against);
    }
}
