package akkord.protocol.services.rights;

import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.ALTER_CONFIGS;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.DESCRIBE_CONFIGS;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.FindSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsResponse;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaImport;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import java.util.List;

/** The checks and filters of the service {@code Schemas}. READ on a subject includes the texts that its schemas reference. */
final class SchemaRights {
    private SchemaRights() {}

    /** Ids are shared by all subjects, so choosing one is a right on the cluster. */
    static void register(Rights rights, RegisterSchemaRequest request) {
        rights.require(WRITE, Resource.subject(request.getSubject()));
        if (request.getId() != 0) rights.require(ALTER, Resource.CLUSTER);
        references(rights, request.getSchema());
    }

    static void find(Rights rights, FindSchemaRequest request) {
        rights.require(READ, Resource.subject(request.getSubject()));
        references(rights, request.getSchema());
    }

    static void check(Rights rights, CheckSchemaRequest request) {
        rights.require(READ, Resource.subject(request.getSubject()));
        references(rights, request.getSchema());
    }

    private static void references(Rights rights, SchemaDefinition schema) {
        schema.getReferencesList().stream()
                .map(SchemaImport::getSubject)
                .distinct()
                .forEach(subject -> rights.require(READ, Resource.subject(subject)));
    }

    /** Asks for the schema's subjects, which {@link #schema} checks, unless the caller may read every subject. */
    static GetSchemaRequest get(Rights rights, GetSchemaRequest request) {
        if (!rights.allowsAny(READ, ResourceType.SUBJECT))
            rights.require(READ, Resource.subject(ResourcePattern.WILDCARD));
        return rights.allowsAll(READ, ResourceType.SUBJECT)
                ? request
                : request.toBuilder().setWithSubjects(true).build();
    }

    /** The caller has named no subject, so the refusal names none; the audit log names one. */
    static GetSchemaResponse schema(Rights rights, GetSchemaResponse whole) {
        if (rights.allowsAll(READ, ResourceType.SUBJECT)) return whole;
        List<String> readable = whole.getSubjectsList().stream()
                .filter(subject -> rights.allows(READ, Resource.subject(subject)))
                .toList();
        List<String> audited = readable.isEmpty() ? whole.getSubjectsList() : readable;
        if (!audited.isEmpty() && rights.authorize(READ, Resource.subject(audited.get(0))) && !readable.isEmpty())
            return whole.toBuilder().clearSubjects().addAllSubjects(readable).build();
        throw new RefusedException(
                ResourceType.SUBJECT.error(),
                "not authorized: this needs an ACL that allows READ on a subject that has schema " + whole.getId());
    }

    static ListSubjectsResponse subjects(Rights rights, ListSubjectsResponse all) {
        return ListSubjectsResponse.newBuilder()
                .addAllSubjects(all.getSubjectsList().stream()
                        .filter(subject -> rights.sees(Resource.subject(subject.getName())))
                        .toList())
                .build();
    }

    static void listVersions(Rights rights, ListSchemaVersionsRequest request) {
        if (request.hasSubject())
            rights.require(request.getWithSchemas() ? READ : DESCRIBE, Resource.subject(request.getSubject()));
    }

    static ListSchemaVersionsResponse versions(Rights rights, ListSchemaVersionsResponse all) {
        return ListSchemaVersionsResponse.newBuilder()
                .addAllVersions(all.getVersionsList().stream()
                        .filter(version -> rights.allows(
                                version.hasSchema() ? READ : DESCRIBE, Resource.subject(version.getSubject())))
                        .toList())
                .build();
    }

    /** Every user may read the registry's own settings, which are the defaults of its subjects. */
    static void getSettings(Rights rights, GetSchemaSettingsRequest request) {
        if (!request.getSubject().isEmpty()) rights.require(DESCRIBE_CONFIGS, Resource.subject(request.getSubject()));
    }

    static void updateSettings(Rights rights, UpdateSchemaSettingsRequest request) {
        rights.require(
                ALTER_CONFIGS,
                request.getSubject().isEmpty() ? Resource.CLUSTER : Resource.subject(request.getSubject()));
    }
}
