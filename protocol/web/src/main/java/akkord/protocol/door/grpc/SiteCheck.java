package akkord.protocol.door.grpc;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Sink;
import akkord.protocol.address.SitePolicy;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Applies the {@link SitePolicy} to each request of the port, before it is passed to a gRPC service or an HTTP route.
 *
 * @param drainBytesMax how many bytes of a refused request are read and discarded; a longer request closes its connection
 */
record SiteCheck(SitePolicy policy, ActorSystem<?> system, long drainBytesMax) {

    /** Health probes and the console's static files. Load balancers and links of other sites may ask for them. */
    private static final Pattern PUBLIC_PATHS = Pattern.compile("/|/health/[\\w-]+|/console/\\w+/[\\w-]+\\.\\w+");

    private static final Duration DRAIN_WITHIN = Duration.ofSeconds(1);

    CompletionStage<HttpResponse> serve(
            HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> routes) {
        if (isFromGrpcClient(request) || isPublic(request)) return routes.apply(request);
        int port = request.getUri().asScala().authority().port();
        Optional<SitePolicy.Rejection> rejection = policy.check(
                request.getUri().getHost() + (port == 0 ? "" : ":" + port),
                name -> request.getHeader(name).map(HttpHeader::value).orElse(""));
        return rejection.isEmpty() ? routes.apply(request) : refuse(request, rejection.get());
    }

    /**
     * Clients and other nodes may reach the node by any name. A browser speaks HTTP/2 only over TLS, where a foreign name fails, and it sends
     * gRPC's content type to another site only with an Origin.
     */
    private static boolean isFromGrpcClient(HttpRequest request) {
        return request.protocol().value().startsWith("HTTP/2")
                && !PortPage.isForIt(request)
                && request.getHeader("Origin").isEmpty();
    }

    private static boolean isPublic(HttpRequest request) {
        String method = request.method().value();
        return (method.equals("GET") || method.equals("HEAD"))
                && PUBLIC_PATHS.matcher(request.getUri().getPathString()).matches();
    }

    /** Reads the body first: closing a connection with unread bytes would reset it, and the client could miss the response. */
    private CompletionStage<HttpResponse> refuse(HttpRequest request, SitePolicy.Rejection why) {
        HttpResponse response = HttpResponse.create()
                .withStatus(why.status())
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"));
        String json = JsonNodeFactory.instance
                .objectNode()
                .put("error_code", why.status())
                .put("message", why.message())
                .toString();
        // Akka HTTP leaves the body out by itself only for HTTP/1.
        boolean hasBody = !request.method().value().equals("HEAD");
        return request.entity()
                .withSizeLimit(drainBytesMax)
                .getDataBytes()
                .takeWithin(DRAIN_WITHIN)
                .runWith(Sink.ignore(), system)
                .handle((drained, failure) ->
                        hasBody ? response.withEntity(ContentTypes.APPLICATION_JSON, json) : response);
    }
}
