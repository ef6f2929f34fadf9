package akkord.protocol.door.grpc;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.javadsl.TLSPlacebo;
import akkord.protocol.address.SitePolicy;
import akkord.protocol.door.grpc.port.HttpPort;
import akkord.protocol.door.grpc.port.PortAccess;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.node.HealthService;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.services.rights.MethodRights;
import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The node's gRPC port: HTTP/2 and HTTP/1.1, with TLS or without. */
public final class GrpcDoor {

    private static final String AKKA_HTTP_SERVER = "akka.http.server";

    private final DoorSettings settings;
    private final HealthService health;
    private final HttpPort server;
    private final SiteCheck sites;
    private final PortPage page;
    private final GuardedRequests requests;
    private final String host;
    private final int port;

    private GrpcDoor(NodeServices services, String host, String advertisedHost, int port) {
        this.host = host;
        this.port = port;
        ActorSystem<?> system = services.system();
        settings = DoorSettings.from(system.settings().config());
        page = new PortPage(system, settings.refusedDrainBytesMax());
        health = services.health();
        requests = new GuardedRequests(services, settings);
        boolean isSecured = requests.isEncrypted() || !requests.schemes().isEmpty();
        sites = new SiteCheck(
                SitePolicy.of(system.settings().config().getConfig("akkord.http"), isSecured, advertisedHost),
                system,
                settings.refusedDrainBytesMax());
        server = new HttpPort(
                system.classicSystem(), serverSettings(system.settings().config()), protection(services.security()));
    }

    /**
     * Loads classes that would delay the first connection. Akka HTTP's TLS placebo, which plaintext connections use, reads the
     * JDK's certificates.
     */
    public static void preload() {
        TLSPlacebo.getInstance();
        MethodRights.rows();
    }

    /**
     * Builds the server, but does not open the port yet.
     *
     * @param port 0: any free one, see {@link OpenDoor#port}
     */
    public static GrpcDoor prepare(NodeServices services, String host, String advertisedHost, int port) {
        return new GrpcDoor(services, host, advertisedHost, port);
    }

    /** Authenticates the plain HTTP requests on this port. */
    public PortAccess access() {
        return requests;
    }

    /**
     * Opens the door.
     *
     * @return fails with the cause when the address cannot be bound
     */
    public CompletionStage<OpenDoor> open() {
        return open(request -> CompletableFuture.completedFuture(page.answer(request)));
    }

    /** @param plainHttp handles the requests that are not gRPC, and authenticates them with {@link #access} */
    public CompletionStage<OpenDoor> open(Function<HttpRequest, CompletionStage<HttpResponse>> plainHttp) {
        Function<HttpRequest, CompletionStage<HttpResponse>> routes =
                request -> PortPage.isForIt(request) ? plainHttp.apply(request) : requests.serve(request);
        return server.bind(host, port, request -> sites.serve(request, routes))
                .thenApply(binding -> new OpenDoor(binding, server, health, settings.unbindDeadline()));
    }

    static ServerSettings serverSettings(Config root) {
        return ServerSettings.create(
                root.getConfig("akkord.grpc.server").atPath(AKKA_HTTP_SERVER).withFallback(root));
    }

    private static HttpPort.Protection protection(DoorSecurity security) {
        return new HttpPort.Protection(
                security.listener().tls().map(tls -> tls::serverEngine),
                security.listener().protocol().hasSasl(),
                security.quotas());
    }
}
