package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.DeletedSchemas;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsResponse;
import akkord.protocol.grpc.v1.ListSubjectsRequest;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.protocol.grpc.v1.SubjectSummary;
import akkord.sharding.cli.output.Table;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord schema list}. */
@Command(
        name = "list",
        description = "List the subjects, or the versions of one.",
        footer = {"", "Examples:", "  akkord schema list", "  akkord schema list orders-value --deleted"})
final class SchemaListCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "List the versions of this subject.")
    private @Nullable String subject;

    @Option(names = "--deleted", description = "Also list soft-deleted subjects or versions.")
    private boolean withDeleted;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws InterruptedException {
        DeletedSchemas deleted =
                withDeleted ? DeletedSchemas.DELETED_SCHEMAS_INCLUDE : DeletedSchemas.DELETED_SCHEMAS_EXCLUDE;
        if (subject == null) listSubjects(deleted);
        else listVersions(subject, deleted);
        return 0;
    }

    private void listSubjects(DeletedSchemas deleted) throws InterruptedException {
        List<SubjectSummary> subjects = call.all(
                SchemasMethods.LIST_SUBJECTS,
                ListSubjectsRequest.newBuilder().setDeleted(deleted).build(),
                ListSubjectsResponse::getSubjectsList);
        Table table = new Table("SUBJECT", "TYPE", "VERSIONS", "LATEST", "ID", "COMPATIBILITY", "STATE");
        for (SubjectSummary each : subjects)
            table.row(
                    each.getName(),
                    each.getType(),
                    each.getVersions(),
                    each.getLatestVersion(),
                    each.getLatestId(),
                    each.getCompatibility(),
                    state(each.getDeleted()));
        call.list(subjects, table, "There are no subjects.");
    }

    private void listVersions(String name, DeletedSchemas deleted) throws InterruptedException {
        List<SchemaVersion> versions = call.all(
                SchemasMethods.LIST_VERSIONS,
                ListSchemaVersionsRequest.newBuilder()
                        .setSubject(name)
                        .setDeleted(deleted)
                        .build(),
                ListSchemaVersionsResponse::getVersionsList);
        Table table = new Table("VERSION", "ID", "STATE");
        for (SchemaVersion each : versions) table.row(each.getVersion(), each.getId(), state(each.getDeleted()));
        call.list(versions, table, "There are no versions.");
    }

    private static String state(boolean deleted) {
        return deleted ? "deleted" : "active";
    }
}
