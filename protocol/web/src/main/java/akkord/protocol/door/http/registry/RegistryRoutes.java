package akkord.protocol.door.http.registry;

import static akkord.protocol.door.http.registry.RegistryRequests.deleted;
import static akkord.protocol.door.http.registry.RegistryRequests.flag;
import static akkord.protocol.door.http.registry.RegistryRequests.format;
import static akkord.protocol.door.http.registry.RegistryRequests.subject;
import static akkord.protocol.door.http.registry.RegistryRequests.version;
import static akkord.protocol.door.http.registry.RegistryResponses.ACCEPTED;
import static akkord.protocol.door.http.registry.RegistryResponses.DEFINITION;
import static akkord.protocol.door.http.registry.RegistryResponses.IDENTIFIED;
import static akkord.protocol.door.http.registry.RegistryResponses.TYPE;
import static akkord.protocol.door.http.registry.RegistryResponses.VERSION;
import static akkord.protocol.door.http.registry.RegistryResponses.ok;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteSchemaResponse;
import akkord.protocol.grpc.v1.FindSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.ListSchemaReferrersRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsResponse;
import akkord.protocol.grpc.v1.ListSubjectsRequest;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.SubjectSummary;
import akkord.protocol.schema.SchemaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The routes under {@code /subjects}, {@code /schemas} and {@code /compatibility}. */
public final class RegistryRoutes {

    private static final Schema NUMBERS = Schema.arrayOf(Schema.INTEGER);
    private static final Schema NAMES = Schema.arrayOf(Schema.TEXT);
    private static final Schema VERDICT = Schema.OBJECT
            .with("is_compatible", Schema.BOOLEAN)
            .optional("messages", NAMES.meaning("with verbose: each names a version, a field and the reason"));

    private static final String DELETED = "true: also soft-deleted ones";
    private static final String FORMAT = "serialized: Protobuf as a FileDescriptorProto in base64";
    private static final String NORMALIZE = "true: in the normalized form";
    private static final String PREFIX = "only subjects that begin with this";
    private static final String PERMANENT = "true: remove what is soft-deleted";
    private static final String VERBOSE = "true: with the reasons";

    private final ActorSystem<?> system;

    public RegistryRoutes(ActorSystem<?> system) {
        this.system = system;
    }

    public List<Route> all() {
        return Stream.of(subjects(), schemas(), compatibility(), SettingRoutes.all())
                .flatMap(List::stream)
                .toList();
    }

    private List<Route> subjects() {
        String oneVersion = "/subjects/{subject}/versions/{version}";
        return List.of(
                list("/subjects", "The names of the subjects")
                        .query("subjectPrefix", PREFIX)
                        .answers(NAMES, TYPE)
                        .to(this::listSubjects),
                Route.post("/subjects/{subject}", "The version of the subject that has this schema")
                        .query("normalize", NORMALIZE)
                        .query("deleted", DELETED)
                        .query("format", FORMAT)
                        .accepts(DEFINITION, ACCEPTED)
                        .answers(VERSION, TYPE)
                        .to(RegistryRoutes::find),
                Route.delete("/subjects/{subject}", "Deletes a subject, and returns its versions")
                        .query("permanent", PERMANENT)
                        .answers(NUMBERS, TYPE)
                        .to(call -> delete(call, 0).thenApply(versions -> ok(versions))),
                list("/subjects/{subject}/versions", "The version numbers of a subject")
                        .answers(NUMBERS, TYPE)
                        .to(call -> array(
                                call,
                                versions(
                                                call,
                                                ListSchemaVersionsRequest.newBuilder()
                                                        .setSubject(subject(call)))
                                        .map(SchemaVersion::getVersion))),
                Route.post("/subjects/{subject}/versions", "Registers a schema, unless the subject has it")
                        .query("normalize", NORMALIZE)
                        .query("format", FORMAT)
                        .accepts(
                                DEFINITION.optional("id", Schema.INTEGER).optional("version", Schema.INTEGER), ACCEPTED)
                        .answers(VERSION, TYPE)
                        .to(RegistryRoutes::register),
                Route.get(oneVersion, "A version of a subject, by its number or as \"latest\"")
                        .query("deleted", DELETED)
                        .query("format", FORMAT)
                        .answers(VERSION, TYPE)
                        .to(call -> getVersion(call).thenApply(RegistryResponses::ok)),
                Route.delete(oneVersion, "Deletes a version, and returns its number")
                        .query("permanent", PERMANENT)
                        .answers(Schema.INTEGER, TYPE)
                        .to(call -> delete(call, version(call)).thenApply(versions -> ok(versions.get(0)))),
                Route.get(oneVersion + "/schema", "Only the text of a version's schema")
                        .query("deleted", DELETED)
                        .query("format", FORMAT)
                        .answers(Schema.ANY, TYPE)
                        .to(call -> getVersion(call).thenApply(found -> RegistryResponses.text(found.getSchema()))),
                paged(oneVersion + "/referencedby", "The ids of the schemas that reference a version")
                        .answers(NUMBERS, TYPE)
                        .to(this::referrers));
    }

    private List<Route> schemas() {
        return List.of(
                list("/schemas", "All versions with their schemas")
                        .query("subjectPrefix", PREFIX)
                        .query("latestOnly", "true: only the highest version of each subject")
                        .answers(Schema.arrayOf(VERSION), TYPE)
                        .to(this::listSchemas),
                Route.get("/schemas/types", "The schema languages")
                        .answers(NAMES, TYPE)
                        .to(call -> completedFuture(ok(List.of(SchemaType.values())))),
                Route.get("/schemas/ids/{id}", "A schema by its id")
                        .query("format", FORMAT)
                        .answers(IDENTIFIED, TYPE)
                        .to(call -> byId(call).thenApply(RegistryResponses::ok)),
                Route.get("/schemas/ids/{id}/schema", "Only the text of a schema")
                        .query("format", FORMAT)
                        .answers(Schema.ANY, TYPE)
                        .to(call -> byId(call).thenApply(found -> RegistryResponses.text(found.getSchema()))),
                list("/schemas/ids/{id}/subjects", "The subjects that have a schema")
                        .answers(NAMES, TYPE)
                        .to(this::subjectsOfId),
                list("/schemas/ids/{id}/versions", "The versions that have a schema")
                        .answers(
                                Schema.arrayOf(Schema.OBJECT
                                        .with("subject", Schema.TEXT)
                                        .with("version", Schema.INTEGER)),
                                TYPE)
                        .to(call -> array(call, versionsOfId(call).map(version -> Json.object()
                                .put("subject", version.getSubject())
                                .put("version", version.getVersion())))),
                Route.get("/schemas/guids/{guid}", "A schema by its GUID")
                        .query("format", FORMAT)
                        .answers(IDENTIFIED, TYPE)
                        .to(call -> byGuid(call).thenApply(RegistryResponses::ok)),
                Route.get("/schemas/guids/{guid}/ids", "The id of the schema with a GUID")
                        .answers(
                                Schema.arrayOf(Schema.OBJECT
                                        .with("context", Schema.TEXT)
                                        .with("id", Schema.INTEGER)),
                                TYPE)
                        .to(call -> byGuid(call)
                                .thenApply(found -> ok(List.of(
                                        Json.object().put("context", ".").put("id", found.getId()))))),
                Route.get("/contexts", "The schema contexts: only the default one")
                        .answers(NAMES, TYPE)
                        .to(call -> completedFuture(ok(List.of(".")))),
                Route.get(
                                "/associations/resources/{namespace}/{name}",
                                "Always empty, so that serializers name subjects after topics")
                        .answers(Schema.arrayOf(Schema.OBJECT), TYPE)
                        .to(call -> completedFuture(ok(List.of()))));
    }

    private static List<Route> compatibility() {
        String versions = "/compatibility/subjects/{subject}/versions";
        return List.of(
                Route.post(versions, "Checks a schema as a registration would")
                        .query("verbose", VERBOSE)
                        .accepts(DEFINITION, ACCEPTED)
                        .answers(VERDICT, TYPE)
                        .to(call -> check(call, 0)),
                Route.post(versions + "/{version}", "Checks a schema against one version")
                        .query("verbose", VERBOSE)
                        .accepts(DEFINITION, ACCEPTED)
                        .answers(VERDICT, TYPE)
                        .to(call -> check(call, version(call))));
    }

    private static Route.Builder paged(String path, String summary) {
        return Route.get(path, summary)
                .query("offset", "how many entries to skip")
                .query("limit", "the most entries");
    }

    private static Route.Builder list(String path, String summary) {
        return paged(path, summary).query("deleted", DELETED).query("deletedOnly", "true: only soft-deleted ones");
    }

    private static CompletionStage<HttpResponse> register(HttpCall call) {
        JsonNode body = call.json();
        return call.service(Schemas.class)
                .register(RegisterSchemaRequest.newBuilder()
                        .setSubject(subject(call))
                        .setSchema(RegistryRequests.schema(body))
                        .setId(RegistryRequests.chosenNumber(body, "id"))
                        .setVersion(RegistryRequests.chosenNumber(body, "version"))
                        .setNormalize(flag(call, "normalize"))
                        .setFormat(format(call))
                        .build())
                .thenApply(RegistryResponses::ok);
    }

    private static CompletionStage<HttpResponse> find(HttpCall call) {
        return call.service(Schemas.class)
                .find(FindSchemaRequest.newBuilder()
                        .setSubject(subject(call))
                        .setSchema(RegistryRequests.schema(call.json()))
                        .setNormalize(flag(call, "normalize"))
                        .setIncludeDeleted(flag(call, "deleted"))
                        .setFormat(format(call))
                        .build())
                .thenApply(RegistryResponses::ok);
    }

    private static CompletionStage<HttpResponse> check(HttpCall call, int version) {
        boolean verbose = flag(call, "verbose");
        return call.service(Schemas.class)
                .check(CheckSchemaRequest.newBuilder()
                        .setSubject(subject(call))
                        .setSchema(RegistryRequests.schema(call.json()))
                        .setVersion(version)
                        .build())
                .thenApply(verdict -> {
                    ObjectNode json = Json.object().put("is_compatible", verdict.getCompatible());
                    if (verbose) verdict.getProblemsList().forEach(json.putArray("messages")::add);
                    return ok(json);
                });
    }

    private static CompletionStage<SchemaVersion> getVersion(HttpCall call) {
        return call.service(Schemas.class)
                .getVersion(GetSchemaVersionRequest.newBuilder()
                        .setSubject(subject(call))
                        .setVersion(version(call))
                        .setIncludeDeleted(flag(call, "deleted"))
                        .setFormat(format(call))
                        .build());
    }

    private static CompletionStage<GetSchemaResponse> byId(HttpCall call) {
        return call.service(Schemas.class)
                .get(GetSchemaRequest.newBuilder()
                        .setId(RegistryRequests.id(call))
                        .setFormat(format(call))
                        .build());
    }

    private static CompletionStage<GetSchemaResponse> byGuid(HttpCall call) {
        return call.service(Schemas.class)
                .get(GetSchemaRequest.newBuilder()
                        .setGuid(call.path("guid"))
                        .setFormat(format(call))
                        .build());
    }

    /** @param version 0 for all */
    private static CompletionStage<List<Integer>> delete(HttpCall call, int version) {
        return call.service(Schemas.class)
                .delete(DeleteSchemaRequest.newBuilder()
                        .setSubject(subject(call))
                        .setVersion(version)
                        .setPermanent(flag(call, "permanent"))
                        .build())
                .thenApply(DeleteSchemaResponse::getVersionsList);
    }

    private CompletionStage<HttpResponse> listSubjects(HttpCall call) {
        ListSubjectsRequest request = ListSubjectsRequest.newBuilder()
                .setPrefix(RegistryRequests.prefix(call))
                .setDeleted(deleted(call))
                .build();
        return array(
                call,
                call.service(Schemas.class)
                        .listSubjects(request)
                        .mapConcat(ListSubjectsResponse::getSubjectsList)
                        .map(SubjectSummary::getName));
    }

    private CompletionStage<HttpResponse> listSchemas(HttpCall call) {
        ListSchemaVersionsRequest.Builder request = ListSchemaVersionsRequest.newBuilder()
                .setPrefix(RegistryRequests.prefix(call))
                .setLatestOnly(flag(call, "latestOnly"))
                .setWithSchemas(true);
        return array(call, versions(call, request).map(RegistryResponses::json));
    }

    /** A subject may have the schema in several versions, which are listed next to each other. */
    private CompletionStage<HttpResponse> subjectsOfId(HttpCall call) {
        return array(
                call,
                versionsOfId(call)
                        .map(SchemaVersion::getSubject)
                        .prepend(Source.single(""))
                        .sliding(2, 1)
                        .filter(pair -> pair.size() == 2 && !pair.get(0).equals(pair.get(1)))
                        .map(pair -> pair.get(1)));
    }

    private CompletionStage<HttpResponse> referrers(HttpCall call) {
        return call.service(Schemas.class)
                .listReferrers(ListSchemaReferrersRequest.newBuilder()
                        .setSubject(subject(call))
                        .setVersion(version(call))
                        .build())
                .thenCompose(referrers -> array(call, Source.from(referrers.getIdsList())));
    }

    private static Source<SchemaVersion, ?> versionsOfId(HttpCall call) {
        return versions(call, ListSchemaVersionsRequest.newBuilder().setId(RegistryRequests.id(call)));
    }

    private static Source<SchemaVersion, ?> versions(HttpCall call, ListSchemaVersionsRequest.Builder request) {
        return call.service(Schemas.class)
                .listVersions(request.setDeleted(deleted(call)).build())
                .mapConcat(ListSchemaVersionsResponse::getVersionsList);
    }

    private <T> CompletionStage<HttpResponse> array(HttpCall call, Source<T, ?> entries) {
        return RegistryResponses.array(call, entries, system);
    }
}
