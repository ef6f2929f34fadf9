package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.actors.group.core.consumer.TopicRegex;
import akkord.protocol.door.grpc.GrpcDoor;
import akkord.protocol.door.grpc.OpenDoor;
import akkord.protocol.door.http.HeldRecords;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpDoor;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.console.ConsoleRoutes;
import akkord.protocol.door.http.consumer.ConsumerRoutes;
import akkord.protocol.door.http.follow.FollowRoutes;
import akkord.protocol.door.http.produce.ProduceRoutes;
import akkord.protocol.door.http.produce.Producers;
import akkord.protocol.door.http.topic.TopicRoutes;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The table of all that the gRPC port serves beside gRPC. */
final class HttpRoutes {

    private HttpRoutes() {}

    /** Opens the port. The table is made for the first request, so that no start waits for it. */
    static CompletionStage<OpenDoor> open(
            ActorSystem<?> system,
            GrpcDoor grpc,
            String advertisedHost,
            int port,
            BooleanSupplier isCutOff,
            Function<HttpContext, List<Route>> probes) {
        CompletableFuture<Void> stopping = new CompletableFuture<>();
        NodeStop.at(system, NodeStop.Step.DRAIN_DOORS, "HTTP streams", () -> {
            stopping.complete(null);
            return stopping;
        });
        HttpContext context =
                new HttpContext(system, grpc.access(), advertisedHost, port, Version.TEXT, isCutOff, stopping);
        Supplier<HttpDoor> door = Suppliers.memoize(() -> new HttpDoor(
                context,
                Stream.concat(probes.apply(context).stream(), all(context).stream())
                        .toList()));
        return grpc.open(request -> door.get().answer(request));
    }

    private static List<Route> all(HttpContext context) {
        Producers producers = new Producers(context);
        HeldRecords held = HeldRecords.from(context);
        List<Route> routes = new ArrayList<>(TopicRoutes.all());
        routes.addAll(new ProduceRoutes(producers).all());
        routes.addAll(new FollowRoutes(context, held, producers).all());
        ConsumerRoutes consumers = new ConsumerRoutes(context, held, TopicRegex::names);
        // in the next step the node asks groups nothing any more
        NodeStop.at(context.system(), NodeStop.Step.HAND_OVER, "HTTP consumers", consumers::close);
        routes.addAll(consumers.all());
        routes.addAll(ConsoleRoutes.all(context.system()));
        return routes;
    }
}
