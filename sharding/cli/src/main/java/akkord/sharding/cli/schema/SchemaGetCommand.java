package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.GetSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SchemasMethods;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord schema get}. */
@Command(
        name = "get",
        description = "Print a schema's text. With --output json also its id, type and references.",
        footer = {
            "",
            "Examples:",
            "  akkord schema get orders-value",
            "  akkord schema get orders-value 2",
            "  akkord schema get --id 7"
        })
final class SchemaGetCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "The subject whose schema is printed.")
    private @Nullable String subject;

    @Parameters(index = "1", arity = "0..1", paramLabel = "VERSION", description = "A number, or latest (the default).")
    private @Nullable String version;

    @Option(names = "--deleted", description = "The version may be soft-deleted.")
    private boolean withDeleted;

    @Option(names = "--id", paramLabel = "N", description = "The schema with this id, instead of a subject's.")
    private @Nullable Integer id;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws InterruptedException {
        if (id != null && subject == null) {
            GetSchemaResponse found = call.ask(
                    SchemasMethods.GET,
                    GetSchemaRequest.newBuilder()
                            .setId(id)
                            .setWithSubjects(true)
                            .build());
            call.say(found, found.getSchema().getText().stripTrailing());
        } else if (id == null && subject != null) {
            SchemaVersion found = call.ask(
                    SchemasMethods.GET_VERSION,
                    GetSchemaVersionRequest.newBuilder()
                            .setSubject(subject)
                            .setVersion(call.version(Objects.requireNonNullElse(version, "latest")))
                            .setIncludeDeleted(withDeleted)
                            .build());
            call.say(found, found.getSchema().getText().stripTrailing());
        } else throw call.misuse("Name either a subject or --id.");
        return 0;
    }
}
