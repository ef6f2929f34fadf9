package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akkord.protocol.door.grpc.port.Exchange;
import akkord.protocol.door.grpc.port.PortAccess;
import akkord.protocol.security.Caller;
import akkord.protocol.security.CallerLimit;
import akkord.protocol.services.client.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests that are not gRPC. The port has checked their Host and Origin. A request is matched with its route,
 * authenticated, read, and handled, in this order.
 */
public final class HttpDoor {

    /** Keep user content from being cached or executed by a browser. A route can override each header. */
    private static final List<HttpHeader> DEFAULT_HEADERS = List.of(
            RawHeader.create("Cache-Control", "no-store"),
            RawHeader.create("X-Content-Type-Options", "nosniff"),
            RawHeader.create("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox"));

    private final PortAccess access;
    private final int requestsMax;
    private final RouteTable table;
    private final Cors cors;
    private final Bodies bodies;
    private final OpenStreams streams;
    private final CallerLimit requests;

    /** @param routes if several match a request, the first wins */
    public HttpDoor(HttpContext context, List<Route> routes) {
        HttpSettings settings = HttpSettings.from(context.config());
        access = context.access();
        requestsMax = settings.requestsMax();
        requests = new CallerLimit(requestsMax);
        List<Route> all = new ArrayList<>(HealthRoutes.of(context));
        all.add(OpenApi.route(context, () -> all));
        all.addAll(routes);
        table = new RouteTable(all);
        cors = new Cors(settings.allowedOrigins());
        bodies = new Bodies(context.system(), settings);
        streams = new OpenStreams(settings, bodies, context.stopping());
    }

    /** The stage never fails: errors become responses. */
    public CompletionStage<HttpResponse> answer(HttpRequest request) {
        RequestBody body = new RequestBody(request, bodies);
        return completedFuture(request)
                .thenCompose(same -> route(request, body))
                .exceptionally(failure -> refusal(request, HttpError.of(failure)))
                .thenCompose(response -> body.close().thenApply(closed -> finished(request, response)));
    }

    private CompletionStage<HttpResponse> route(HttpRequest request, RequestBody body) {
        if (Cors.isPreflight(request)) return completedFuture(Cors.preflight(request, table.methods(request)));
        RouteTable.Match match = table.find(request);
        if (match.route().isOpen()) return handle(request, match, body.withoutCredentials(), null);
        return access.authenticate(request)
                .thenCompose(client -> counted(client.caller(), request, () -> handle(request, match, body, client)));
    }

    /**
     * Counts a request against the limit only after its login, so that failing logins cannot crowd out authenticated
     * users.
     */
    private CompletionStage<HttpResponse> counted(
            Caller caller, HttpRequest request, Supplier<CompletionStage<HttpResponse>> work) {
        if (!requests.tryAcquire(caller))
            throw new HttpError(
                    503, "this node is at work on " + requestsMax + " requests (akkord.http.requests-max); try again");
        return completedFuture(request)
                .thenAccept(HttpDoor::checkMemory)
                .thenCompose(admitted -> work.get())
                .whenComplete((response, failure) -> requests.release(caller));
    }

    private static void checkMemory(HttpRequest request) {
        if (!Exchange.of(request).map(Exchange::admitClient).orElse(true)) throw Bodies.exhausted();
    }

    private CompletionStage<HttpResponse> handle(
            HttpRequest request, RouteTable.Match match, RequestBody body, @Nullable Client client) {
        Route route = match.route();
        return body.read(route.accepted().keySet()).thenCompose(bytes -> route.handler()
                .handle(new HttpCall(request, match.variables(), bytes, body.share(), client, streams)));
    }

    private HttpResponse refusal(HttpRequest request, HttpError error) {
        HttpResponse response = error.response();
        return switch (error.status()) {
            case 401 ->
                response.addHeaders(access.schemes().stream()
                        // A page with its own login form sends this header; Basic would open the browser's login
                        // dialog too.
                        .map(scheme -> scheme.equals("Basic")
                                        && request.getHeader("X-Requested-With").isPresent()
                                ? "X-Basic"
                                : scheme)
                        .<HttpHeader>map(scheme -> RawHeader.create("WWW-Authenticate", scheme + " realm=\"Akkord\""))
                        .toList());
            case 405 -> response.addHeader(RawHeader.create("Allow", table.methods(request)));
            // A client that is refused with 503 must not keep its connection.
            case 503 ->
                isHttp2(request)
                        ? response
                        : response.addHeader(akka.http.javadsl.model.headers.Connection.create("close"));
            default -> response;
        };
    }

    private HttpResponse finished(HttpRequest request, HttpResponse response) {
        HttpResponse whole = response.addHeaders(cors.permissions(request))
                .addHeaders(DEFAULT_HEADERS.stream()
                        .filter(header -> response.getHeader(header.name()).isEmpty())
                        .toList());
        // Akka HTTP leaves the body out by itself only for HTTP/1
        return isHttp2(request) && request.method().value().equals("HEAD")
                ? whole.withEntity(HttpEntities.EMPTY)
                : whole;
    }

    private static boolean isHttp2(HttpRequest request) {
        return request.protocol().value().startsWith("HTTP/2");
    }
}
