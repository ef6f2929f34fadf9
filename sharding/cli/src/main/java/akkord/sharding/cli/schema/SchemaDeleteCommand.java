package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteSchemaResponse;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.protocol.schema.SubjectVersion;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord schema delete}. */
@Command(
        name = "delete",
        description = "Delete a subject or one version. Its schemas stay readable by id, unless --permanent is given.",
        footer = {
            "",
            "Examples:",
            "  akkord schema delete orders-value 3",
            "  akkord schema delete orders-value --permanent"
        })
final class SchemaDeleteCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject to delete from.")
    private String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VERSION",
            description = "A number, or latest (default: all versions).")
    private @Nullable String version;

    @Option(
            names = "--permanent",
            description =
                    "Also remove the schemas that no other version has. Records that have their ids can no longer be decoded.")
    private boolean permanent;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws InterruptedException {
        DeleteSchemaRequest.Builder request = DeleteSchemaRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version == null ? 0 : call.version(version));
        DeleteSchemaResponse deleted;
        try (AkkordClient node = call.open()) {
            deleted = permanent ? deletePermanently(node, request) : node.call(SchemasMethods.DELETE, request.build());
        }
        call.say(
                deleted,
                (permanent ? "Permanently deleted " : "Deleted ")
                        + (deleted.getVersionsCount() == 1 ? "version " : "versions ")
                        + deleted.getVersionsList().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(", "))
                        + " of " + subject + ".");
        return 0;
    }

    /** The registry wants a soft delete first, which may have happened already. */
    private static DeleteSchemaResponse deletePermanently(AkkordClient node, DeleteSchemaRequest.Builder request)
            throws InterruptedException {
        try {
            DeleteSchemaResponse soft = node.call(SchemasMethods.DELETE, request.build());
            if (request.getVersion() == SubjectVersion.LATEST) request.setVersion(soft.getVersions(0));
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.NOT_FOUND) throw refused;
        }
        return node.call(SchemasMethods.DELETE, request.setPermanent(true).build());
    }
}
