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

/** A request that was let in, with all of its body. */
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

    /** Its entity has been read: see {@link #body}. */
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

    /** What stands in the place of {@code {variable}} in the route's path, decoded. */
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

    /** A parameter of the query that is a whole number, 0 or more. */
    public long query(String name, long otherwise) {
        return query(name).map(text -> number(name, text, Long.MAX_VALUE)).orElse(otherwise);
    }

    /** Reads a whole number from 0 to {@code max} that a client has written. */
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

    /** Of the body, in small letters and without parameters. */
    public String mediaType() {
        return mediaType(request);
    }

    static String mediaType(HttpRequest request) {
        var type = request.entity().getContentType().mediaType();
        return (type.mainType() + "/" + type.subType()).toLowerCase(Locale.ROOT);
    }

    /** Unpacked, if it came with gzip. */
    public byte[] body() {
        return body;
    }

    /** The body, which must be an object; no body is an empty one. */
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
     * Answers with Server-Sent Events, as fast as the client takes them. A failure of the source is a last event named
     * {@code failure}.
     *
     * @throws HttpError when the node has as many streams as it may
     */
    public HttpResponse events(Source<ServerEvent, ?> events) {
        return streams.events(events);
    }

    /**
     * Answers by opening a WebSocket, whose messages are whole, and bounded as bodies are.
     *
     * @param answer called for one message after the other; the answers are sent in that order
     * @param unasked sent between the answers; the socket ends with it, and it with the socket
     * @throws HttpError when the request asks for none, or the node has as many streams as it may
     */
    public HttpResponse socket(Function<byte[], CompletionStage<byte[]>> answer, Source<byte[], ?> unasked) {
        return streams.socket(request, answer, unasked);
    }
}
