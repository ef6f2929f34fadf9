package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** For probes and load balancers, which have no credentials. */
final class HealthRoutes {

    private static final Schema HEALTH = Schema.OBJECT.with("status", Schema.TEXT);

    private HealthRoutes() {}

    static List<Route> of(HttpContext context) {
        return List.of(
                Route.get("/health/live", "Whether the node answers at all")
                        .answers(HEALTH, Json.TYPE)
                        .withoutCredentials()
                        .to(call -> status("live")),
                Route.get(
                                "/health/ready",
                                "Whether the node has joined its cluster, has opened its logs, and is neither cut off nor stopping")
                        .answers(HEALTH, Json.TYPE)
                        .withoutCredentials()
                        .to(call -> readiness(context)));
    }

    private static CompletionStage<HttpResponse> readiness(HttpContext context) {
        if (!context.access().isServing()) throw new HttpError(503, "this node is stopping; ask another one");
        if (context.isCutOff().getAsBoolean())
            throw new HttpError(503, "this node hears most of the others no more; ask another one");
        return status("ready");
    }

    private static CompletionStage<HttpResponse> status(String status) {
        return completedFuture(Json.ok(Json.object().put("status", status)));
    }
}
