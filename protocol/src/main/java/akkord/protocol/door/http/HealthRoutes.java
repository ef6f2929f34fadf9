package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.door.grpc.access.PortAccess;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** For probes and load balancers, which have no credentials. */
final class HealthRoutes {

    private static final Schema HEALTH = Schema.OBJECT.with("status", Schema.TEXT);

    private HealthRoutes() {}

    static List<Route> of(PortAccess access) {
        return List.of(
                Route.get("/health/live", "Whether the node answers at all")
                        .answers(HEALTH, Json.TYPE)
                        .withoutCredentials()
                        .to(call -> status("live")),
                Route.get(
                                "/health/ready",
                                "Whether the node has joined its cluster, has opened its logs, and is not stopping")
                        .answers(HEALTH, Json.TYPE)
                        .withoutCredentials()
                        .to(call -> access.isServing()
                                ? status("ready")
                                : failedFuture(new HttpError(503, "this node is stopping; ask another one"))));
    }

    private static CompletionStage<HttpResponse> status(String status) {
        return completedFuture(Json.ok(Json.object().put("status", status)));
    }
}
