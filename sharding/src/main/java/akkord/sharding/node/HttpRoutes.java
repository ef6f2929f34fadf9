package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.actors.group.core.consumer.TopicRegex;
import akkord.protocol.door.grpc.GrpcDoor;
import akkord.protocol.door.grpc.OpenDoor;
import akkord.protocol.door.http.HealthRoutes;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpDoor;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.WebSocketRoutes;
import akkord.protocol.door.http.catalog.CatalogRoutes;
import akkord.protocol.door.http.console.ConsoleRoutes;
import akkord.protocol.door.http.console.SignOnRoutes;
import akkord.protocol.door.http.consumer.ConsumerRoutes;
import akkord.protocol.door.http.follow.FollowRoutes;
import akkord.protocol.door.http.produce.ProduceRoutes;
import akkord.protocol.door.http.produce.RecordBodies;
import akkord.protocol.door.http.registry.RegistryRoutes;
import akkord.protocol.door.http.sql.SqlRoutes;
import akkord.protocol.door.http.topic.TopicRoutes;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The door on the gRPC port: gRPC itself, and the table of the HTTP routes beside it. */
final class HttpRoutes {

    private HttpRoutes() {}

    static Door prepare(NodeServices services, NodeParts node) {
        GrpcDoor grpc = GrpcDoor.prepare(
                services,
                node.settings().host(),
                node.settings().advertisedHost(),
                node.addresses().grpcPort());
        return () -> open(services, grpc, node);
    }

    /** The table of routes is built at the first request, so that the start does not wait for it. */
    private static CompletionStage<OpenDoor> open(NodeServices services, GrpcDoor grpc, NodeParts node) {
        ActorSystem<?> system = services.system();
        CompletableFuture<Void> stopping = new CompletableFuture<>();
        NodeStop.at(system, NodeStop.Step.DRAIN_DOORS, "HTTP streams", () -> {
            stopping.complete(null);
            return stopping;
        });
        HttpContext context = new HttpContext(
                system,
                grpc.access(),
                node.settings().advertisedHost(),
                node.addresses().grpcPort(),
                Version.TEXT,
                node.partitions()::isCutOff,
                stopping);
        Supplier<HttpDoor> door = Suppliers.memoize(() -> new HttpDoor(context, all(context, services, node)));
        return grpc.open(request -> door.get().answer(request));
    }

    private static List<Route> all(HttpContext context, NodeServices services, NodeParts node) {
        IntFunction<List<StopRisk>> stopRisks = node.context().stopRisks();
        RecordBodies bodies = RecordBodies.of(context);
        HeldRecords held = services.clients().heldRecords();
        List<Route> routes = new ArrayList<>(HealthRoutes.ofReplication(
                context, node.catchUp(), () -> stopRisks.apply(node.settings().nodeId())));
        routes.addAll(SignOnRoutes.all(context.system(), services.security()));
        routes.addAll(TopicRoutes.all());
        routes.addAll(new RegistryRoutes(context.system()).all());
        routes.addAll(new ProduceRoutes(bodies).all());
        routes.addAll(new FollowRoutes(bodies).all());
        routes.addAll(WebSocketRoutes.all(services.webSockets()));
        routes.addAll(SqlRoutes.all(context.system()));
        routes.addAll(CatalogRoutes.all());
        ConsumerRoutes consumers = new ConsumerRoutes(context, held, TopicRegex::names);
        // After this step the node no longer sends requests to group coordinators.
        NodeStop.at(context.system(), NodeStop.Step.HAND_OVER, "HTTP consumers", consumers::close);
        routes.addAll(consumers.all());
        routes.addAll(ConsoleRoutes.all(context.system()));
        return routes;
    }
}
