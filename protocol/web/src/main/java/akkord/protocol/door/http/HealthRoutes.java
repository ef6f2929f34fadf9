package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.metadata.CatchUp;
import akkord.protocol.metadata.StopRisk;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** For probes and load balancers, which have no credentials. The responses therefore name no topic. */
public final class HealthRoutes {

    private static final Schema HEALTH = Schema.OBJECT.with("status", Schema.TEXT);

    private HealthRoutes() {}

    static List<Route> of(HttpContext context) {
        return List.of(
                probe("live", "Whether the node answers at all", () -> {}),
                probe(
                        "ready",
                        "Whether the node has joined its cluster, has opened its logs, and is neither cut off nor stopping",
                        () -> requireReady(context)));
    }

    /** @param stopRisks the risks of stopping this node now */
    public static List<Route> ofReplication(HttpContext context, CatchUp catchUp, Supplier<List<StopRisk>> stopRisks) {
        return List.of(
                probe(
                        "caught-up",
                        "Whether the node is ready, and each of its replicas has been in sync once since its start",
                        () -> {
                            requireReady(context);
                            requireCaughtUp(catchUp);
                        }),
                probe(
                        "can-stop",
                        "Whether the node has no other node or replica to wait for before it stops",
                        () -> requireNoTransientRisk(stopRisks.get())));
    }

    /** @param check throws an {@link HttpError} to fail the probe */
    private static Route probe(String name, String summary, Runnable check) {
        return Route.get("/health/" + name, summary)
                .answers(HEALTH, Json.TYPE)
                .withoutCredentials()
                .to(call -> {
                    check.run();
                    return status(name);
                });
    }

    private static void requireReady(HttpContext context) {
        if (!context.access().isServing()) throw new HttpError(503, "this node is stopping; ask another one");
        if (context.isCutOff().getAsBoolean())
            throw new HttpError(503, "this node hears most of the others no more; ask another one");
    }

    private static void requireCaughtUp(CatchUp catchUp) {
        if (catchUp.isOpeningLogs()) throw new HttpError(503, "this node is still opening its logs");
        int behind = catchUp.replicasBehind();
        if (behind < 0) throw new HttpError(503, "the controller has not marked this node as up yet");
        if (behind > 0)
            throw new HttpError(503, "this node is catching up; replicas that have not been in sync yet: " + behind);
    }

    private static void requireNoTransientRisk(List<StopRisk> risks) {
        if (risks.stream().anyMatch(StopRisk::isTransient))
            throw new HttpError(
                    503,
                    "stopping this node now would refuse writes, because other nodes are down or behind;"
                            + " `akkord cluster can-stop` lists the partitions");
    }

    private static CompletionStage<HttpResponse> status(String status) {
        return completedFuture(Json.ok(Json.object().put("status", status)));
    }
}
