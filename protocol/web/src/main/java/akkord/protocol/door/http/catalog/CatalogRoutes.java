package akkord.protocol.door.http.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.grpc.v1.ListTablesRequest;
import akkord.protocol.grpc.v1.TableRequest;
import akkord.protocol.grpc.v1.Topics;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The routes below {@code /iceberg}. All tables are in one namespace, and have the names of their topics. */
public final class CatalogRoutes {

    private static final String NAMESPACE = "topics";
    private static final String ROOT = "/iceberg/v1";
    private static final String ONE_NAMESPACE = ROOT + "/namespaces/{namespace}";
    private static final String ONE_TABLE = ONE_NAMESPACE + "/tables/{table}";

    /** Stands between the levels of a namespace in a path. */
    private static final char LEVEL_SEPARATOR = 0x1f;

    private CatalogRoutes() {}

    public static List<Route> all() {
        List<Route> reads = List.of(
                get(ROOT + "/namespaces", "List the Iceberg catalog's namespaces", CatalogRoutes::namespaces),
                get(ONE_NAMESPACE, "Describe a namespace of the Iceberg catalog", CatalogRoutes::namespace),
                head(ONE_NAMESPACE, "Check that a namespace exists", CatalogRoutes::namespace),
                get(ONE_NAMESPACE + "/tables", "List the Iceberg tables", CatalogRoutes::tables),
                get(ONE_TABLE, "Load a topic's Iceberg table", CatalogRoutes::table),
                head(ONE_TABLE, "Check that a topic has an Iceberg table", CatalogRoutes::table));
        // Clients refuse by themselves what this list lacks.
        List<String> endpoints = reads.stream()
                .map(route -> route.method() + " " + route.path().replace(ROOT, "/v1/{prefix}"))
                .toList();
        List<Route> all = new ArrayList<>(reads);
        all.add(get(
                ROOT + "/config",
                "Get the Iceberg catalog's configuration",
                call -> completedFuture(
                        Json.ok(Map.of("defaults", Map.of(), "overrides", Map.of(), "endpoints", endpoints)))));
        all.add(Route.post(ONE_TABLE + "/metrics", "Accept and discard a reader's report")
                .accepts(Schema.OBJECT, Json.TYPE)
                .answers(204)
                .to(call -> completedFuture(HttpResponse.create().withStatus(204))));
        return all;
    }

    private static Route get(String path, String summary, Route.Handler handler) {
        return Route.get(path, summary).answers(Schema.OBJECT, Json.TYPE).to(call -> handle(call, path, handler));
    }

    private static Route head(String path, String summary, Route.Handler handler) {
        return Route.head(path, summary).answers(204).to(call -> handle(call, path, handler)
                .thenApply(full -> HttpResponse.create()
                        .withStatus(
                                full.status().isSuccess() ? 204 : full.status().intValue())));
    }

    /** Adds to an error the member that Iceberg's clients read. */
    private static CompletionStage<HttpResponse> handle(HttpCall call, String path, Route.Handler handler) {
        return completedFuture(call).thenCompose(handler::handle).exceptionally(failure -> {
            HttpError error = HttpError.of(failure);
            // A name that no topic can have is a missing table.
            int status = error.status() == 422 ? 404 : error.status();
            String type =
                    switch (status) {
                        case 403 -> "ForbiddenException";
                        case 404 -> path.equals(ONE_TABLE) ? "NoSuchTableException" : "NoSuchNamespaceException";
                        case 503 -> "ServiceUnavailableException";
                        default -> "RESTException";
                    };
            ObjectNode body = error.json();
            body.putObject("error")
                    .put("message", error.getMessage())
                    .put("type", type)
                    .put("code", status);
            return Json.ok(body).withStatus(status);
        });
    }

    private static void check(String namespace) {
        if (!namespace.equals(NAMESPACE)) throw new HttpError(404, "the catalog's only namespace is " + NAMESPACE);
    }

    private static CompletionStage<HttpResponse> namespaces(HttpCall call) {
        Optional<String> parent = call.query("parent").filter(name -> !name.isEmpty());
        parent.ifPresent(CatalogRoutes::check);
        return completedFuture(
                Json.ok(Map.of("namespaces", parent.isPresent() ? List.of() : List.of(List.of(NAMESPACE)))));
    }

    private static CompletionStage<HttpResponse> namespace(HttpCall call) {
        check(call.path("namespace"));
        return completedFuture(Json.ok(Map.of("namespace", List.of(NAMESPACE), "properties", Map.of())));
    }

    private static CompletionStage<HttpResponse> tables(HttpCall call) {
        check(call.path("namespace"));
        return call.service(Topics.class)
                .listTables(ListTablesRequest.getDefaultInstance())
                .thenApply(tables -> Json.ok(Map.of(
                        "identifiers",
                        tables.getTopicsList().stream()
                                .map(name -> Map.of("namespace", List.of(NAMESPACE), "name", name))
                                .toList())));
    }

    /** ClickHouse splits a table's full name at its last dot, so it asks for {@code shop.orders} in the namespace {@code topics.shop}. */
    private static String topicOf(HttpCall call) {
        String[] parts = (call.path("namespace") + "." + call.path("table"))
                .replace(LEVEL_SEPARATOR, '.')
                .split("\\.", 2);
        check(parts[0]);
        return parts[1];
    }

    private static CompletionStage<HttpResponse> table(HttpCall call) {
        return call.service(Topics.class)
                .loadTable(TableRequest.newBuilder().setTopic(topicOf(call)).build())
                .thenApply(
                        table -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, Json.inPieces(out -> {
                            out.writeStartObject();
                            out.writeStringField("metadata-location", table.getMetadataLocation());
                            out.writeFieldName("metadata");
                            out.writeRawValue(table.getMetadata().toStringUtf8());
                            out.writeObjectFieldStart("config");
                            out.writeEndObject();
                            out.writeEndObject();
                        })));
    }
}
