package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SchemasMethods;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code akkord schema register}. */
@Command(
        name = "register",
        description = "Add a schema to a subject as its next version, if it is compatible. Prints its version and id.",
        footer = {
            "",
            "Examples:",
            "  akkord schema register orders-value order.avsc",
            "  akkord schema register orders-value order.proto --reference money.proto=money"
        })
final class SchemaRegisterCommand implements Callable<Integer> {

    @Mixin
    private final SchemaFile schema = new SchemaFile();

    @Option(
            names = "--normalize",
            description = "Store the normalized form, so that an order without meaning makes no new version.")
    private boolean normalize;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws IOException, InterruptedException {
        SchemaVersion version = call.ask(
                SchemasMethods.REGISTER,
                RegisterSchemaRequest.newBuilder()
                        .setSubject(schema.subject())
                        .setSchema(schema.read(call))
                        .setNormalize(normalize)
                        .build());
        call.say(
                version,
                "The schema is version " + version.getVersion() + " of " + version.getSubject() + ", with id "
                        + version.getId() + ".");
        return 0;
    }
}
