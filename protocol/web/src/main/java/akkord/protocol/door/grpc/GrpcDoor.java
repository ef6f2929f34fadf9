package akkord.protocol.door.grpc;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.javadsl.TLSPlacebo;
import akkord.protocol.door.grpc.port.HttpPort;
import akkord.protocol.door.grpc.port.PortAccess;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.monitor.MonitorService;
import akkord.protocol.services.rights.MethodRights;
import akkord.protocol.share.DeadLetters;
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
    private final PortPage page;
    private final GuardedRequests requests;
    private final DeadLetters letters;
    private final MonitorService monitor;
    private final String host;
    private final int port;

    private GrpcDoor(ActorSystem<?> system, DoorContext context, String host, int port) {
        this.host = host;
        this.port = port;
        settings = DoorSettings.from(system.settings().config());
        page = new PortPage(system, settings.refusedDrainBytesMax());
        GrpcServices.Services made = GrpcServices.create(system, context, settings);
        health = made.health();
        letters = made.letters();
        monitor = made.monitor();
        requests = new GuardedRequests(system, context, settings, made);
        server = new HttpPort(
                system.classicSystem(), serverSettings(system.settings().config()), protection(context.security()));
    }

    /**
     * Loads what the first connection would otherwise wait for and what needs nothing else: the stand-in for TLS that
     * Akka HTTP gives a connection without it reads the JDK's certificates.
     */
    public static void preload() {
        TLSPlacebo.getInstance();
        MethodRights.rows();
    }

    /**
     * Makes the services and what they need, but does not open the port yet.
     *
     * @param port 0: any free one, see {@link OpenDoor#port}
     */
    public static GrpcDoor prepare(ActorSystem<?> system, DoorContext context, String host, int port) {
        return new GrpcDoor(system, context, host, port);
    }

    /** Writes them by the same ways as clients do; also before the door is open, and with it closed. */
    public DeadLetters deadLetters() {
        return letters;
    }

    /** Without any check of rights: for the node, to start its sampling. */
    public MonitorService monitor() {
        return monitor;
    }

    /** For whatever else is served on this port. */
    public PortAccess access() {
        return requests;
    }

    /** Makes the services and opens the door. */
    public static CompletionStage<OpenDoor> bind(ActorSystem<?> system, DoorContext context, String host, int port) {
        return prepare(system, context, host, port).open();
    }

    /**
     * Opens the door.
     *
     * @return fails with the cause when the address cannot be bound
     */
    public CompletionStage<OpenDoor> open() {
        return open(request -> CompletableFuture.completedFuture(page.answer(request)));
    }

    /** @param plainHttp gets what is not gRPC, and has it authenticated by {@link #access} */
    public CompletionStage<OpenDoor> open(Function<HttpRequest, CompletionStage<HttpResponse>> plainHttp) {
        return server.bind(
                        host,
                        port,
                        request -> PortPage.isForIt(request) ? plainHttp.apply(request) : requests.serve(request))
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
