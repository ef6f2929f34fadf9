package akkord.protocol.door.http;

import static java.util.Objects.requireNonNull;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akkord.protocol.security.Caller;
import akkord.protocol.services.client.Client;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An admitted request with its complete body. */
public final class HttpCall {

    private final HttpRequest request;
    private final Map<String, String> variables;
    private final byte[] body;
    private final Bodies.Share memory;
    private final @Nullable Client client;
    private final OpenStreams streams;

    HttpCall(
            HttpRequest request,
            Map<String, String> variables,
            byte[] body,
            Bodies.Share memory,
            @Nullable Client client,
            OpenStreams streams) {
        this.request = request;
        this.variables = variables;
        this.body = body;
        this.memory = memory;
        this.client = client;
        this.streams = streams;
    }

    /** The request, whose entity is already consumed: use {@link #body}. */
    public HttpRequest request() {
        return request;
    }

    /** A gRPC service, such as {@code Topics.class}, as the caller may use it. */
    public <S> S service(Class<S> service) {
        return client().service(service);
    }

    public Caller caller() {
        return client().caller();
    }

    /** Objects that outlive the request keep this instead of the call, which holds the body. */
    public Client client() {
        return requireNonNull(client, "a route without credentials has no client");
    }

    /** The decoded path segment that matches {@code {variable}} in the route's path. */
    public String path(String variable) {
        return requireNonNull(variables.get(variable), variable);
    }

    public Optional<String> query(String name) {
        try {
            return request.getUri().query().get(name);
        } catch (akka.http.scaladsl.model.IllegalUriException wrong) {
            throw new HttpError(400, "the query cannot be read: " + wrong.info().summary());
        }
    }

    /** A query parameter that is a non-negative integer. */
    public long query(String name, long otherwise) {
        return query(name).map(text -> number(name, text, Long.MAX_VALUE)).orElse(otherwise);
    }

    /** Parses an integer from 0 to {@code max} that a client sent. */
    public static long number(String what, String text, long max) {
        Long number = com.google.common.primitives.Longs.tryParse(text);
        if (number != null && number >= 0 && number <= max) return number;
        throw new HttpError(400, what + " must be a whole number from 0 to " + max + ", not \"" + text + "\"");
    }

    public Optional<String> header(String name) {
        return header(request, name);
    }

    static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }

    /** The body's media type, in lower case and without parameters. */
    public String mediaType() {
        return mediaType(request);
    }

    static String mediaType(HttpRequest request) {
        var type = request.entity().getContentType().mediaType();
        return (type.mainType() + "/" + type.subType()).toLowerCase(Locale.ROOT);
    }

    /** The body, decompressed if it was sent with gzip. */
    public byte[] body() {
        return body;
    }

    /** The body, which must be a JSON object. A missing body counts as an empty object. */
    public JsonNode json() {
        memory.reserveTree(body);
        return Json.tree(body);
    }

    /**
     * Completes when the node has the memory to decode and write the records in the body, and to answer. Fails with a 503 if that
     * takes too long. The memory is held until the response exists, so the handler must not fetch meanwhile.
     */
    public CompletionStage<?> memoryForRecords() {
        return memory.reserveRecordsInTime(body);
    }

    /**
     * Responds with Server-Sent Events, as fast as the client reads them. A failure of the source becomes a last event
     * named {@code failure}.
     *
     * <p>
     *
     * @throws HttpError when the node has reached its limit of open streams
     */
    public HttpResponse events(Source<ServerEvent, ?> events) {
        return streams.events(caller(), events);
    }

    /**
     * Upgrades the request to a WebSocket. Incoming messages are reassembled, and have the same limits as bodies.
     *
     * <p>
     *
     * @param answer called for each message in turn; the responses are sent in that order
     * @param unasked messages to push between the responses; when this source or the socket ends, so does the other
     * @throws HttpError when the request is no WebSocket upgrade, or the node has reached its limit of open streams
     */
    public HttpResponse socket(Function<byte[], CompletionStage<byte[]>> answer, Source<byte[], ?> unasked) {
        return streams.socket(caller(), request, answer, unasked);
    }
}
