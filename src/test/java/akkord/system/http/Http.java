package akkord.system.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The JDK's client at one node. Every answer is compared with what the node's OpenAPI description says of it. */
public final class Http {

    public static final Duration PATIENCE = Duration.ofSeconds(90);

    /** The protocol of most clients without TLS; left alone, this one would upgrade to HTTP/2. */
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final ObjectMapper JSON = new ObjectMapper();

    private final String server;
    private final List<String> headers;
    private final Description description;

    /** Of a request. */
    public record Answer(int status, HttpHeaders headers, String text) {

        public JsonNode json() {
            return parse(text);
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        public JsonNode succeeded() {
            assertThat(status).as(text).isBetween(200, 299);
            return json();
        }

        public void refused(int errorCode, String words) {
            assertThat(json().path("error_code").asInt()).as(text).isEqualTo(errorCode);
            assertThat(Integer.toString(errorCode)).startsWith(Integer.toString(status));
            assertThat(json().path("message").asText()).contains(words);
        }
    }

    /** @param headers names and values in turn, for every request */
    public Http(String server, String... headers) {
        this.server = server;
        this.headers = List.of(headers);
        this.description = new Description(parse(exchange("GET", "/openapi.json", new byte[0], BodyHandlers.ofString())
                .body()));
    }

    private Http(Http other, List<String> headers) {
        this.server = other.server;
        this.headers = headers;
        this.description = other.description;
    }

    public Http with(String... more) {
        return new Http(this, Stream.concat(headers.stream(), Stream.of(more)).toList());
    }

    Http withoutHeaders() {
        return new Http(this, List.of());
    }

    Description description() {
        return description;
    }

    public Answer get(String path) {
        return send("GET", path, "");
    }

    public Answer post(String path, String json) {
        return send("POST", path, json);
    }

    public Answer delete(String path) {
        return send("DELETE", path, "");
    }

    /** @param json with apostrophes for quotation marks */
    public Answer send(String method, String path, String json) {
        return send(method, path, json.replace('\'', '"').getBytes(UTF_8));
    }

    Answer send(String method, String path, byte[] body) {
        HttpResponse<String> response = exchange(method, path, body, BodyHandlers.ofString());
        Answer answer = new Answer(response.statusCode(), response.headers(), response.body());
        description.check(method, response.uri().getRawPath(), answer);
        return answer;
    }

    /** The numbers from {@code from} to below {@code to}, a record each. */
    public void produce(String topic, int partition, int from, int to) {
        String records =
                IntStream.range(from, to).mapToObj(n -> "{'value':" + n + "}").collect(Collectors.joining(","));
        post("/topics/" + topic + "/partitions/" + partition, "{'records':[" + records + "]}")
                .succeeded();
    }

    public Events events(String path) {
        return new Events(exchange("GET", path, new byte[0], BodyHandlers.ofInputStream()));
    }

    private <T> HttpResponse<T> exchange(String method, String path, byte[] body, BodyHandler<T> handler) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(path.startsWith("/") ? "http://" + server + path : path))
                .method(method, BodyPublishers.ofByteArray(body));
        if (body.length > 0) request.header("Content-Type", "application/json");
        for (int i = 0; i < headers.size(); i += 2) request.setHeader(headers.get(i), headers.get(i + 1));
        return await(CLIENT.sendAsync(request.build(), handler));
    }

    /** Not by {@code join}, in which a thread of JUnit may run another test. */
    public static <T> T await(CompletionStage<T> stage) {
        var done = new java.util.concurrent.CountDownLatch(1);
        stage.whenComplete((value, failure) -> done.countDown());
        assertThat(com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly(done, PATIENCE))
                .as("an answer in time")
                .isTrue();
        return stage.toCompletableFuture().join();
    }

    /** On a thread of its own. */
    public static <T> CompletableFuture<T> beside(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> {
            Thread thread = new Thread(task, "http-client");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** @param text with apostrophes for quotation marks */
    static JsonNode json(String text) {
        return parse(text.replace('\'', '"'));
    }

    static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException wrong) {
            throw new AssertionError("not JSON: " + text, wrong);
        }
    }

    public static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
