package akkord.system.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.ListTopicsResponse;
import akkord.protocol.grpc.v1.TopicsMethods;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class HttpBadInputTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private final Http http = NODE.http();

    private static final String ONE = "{'records':[{'value':1}]}";
    private static final String POST =
            "POST /topics/bad HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            json                     | {'records':[{'value':1},                   | 400 | line 1
            json                     | {'records':[{'value':1}]} {}               | 400 | goes on
            json                     | [1]                                        | 422 | an object
            json                     | {'records':[]}                             | 422 | one record or more
            json                     | {'records':[{'value':1},{'vaule':2}]}      | 422 | /records/1/vaule
            json                     | {'records':[{'partition':4294967296}]}     | 422 | a whole number
            vnd.kafka.binary.v2+json | {'records':[{'value':'no base64!'}]}       | 422 | base64
            vnd.kafka.thrift.v2+json | {'records':[{'value':1}]}                  | 415 | binary, json
            x-www-form-urlencoded    | {'records':[{'value':1}]}                  | 415 | Content-Type
            cloudevents+json         | {'specversion':'1.0','id':'1','type':'t'}  | 422 | source
            """)
    void ofAWrongBodyNothingIsWritten(String type, String body, int code, String words) {
        http.with("Content-Type", "application/" + type)
                .post("/topics/unwritten", body)
                .refused(code, words);
        http.get("/topics/unwritten").refused(40401, "unwritten");
    }

    @Test
    void whatIsTooLargeOrTooDeepIsRefused() {
        http.post("/topics/bad", " ".repeat(3 << 20)).refused(413, "body-size-max");
        http.post("/topics/bad", "{'records':[{'value':'" + "x".repeat(1_100_000) + "'}]}")
                .refused(413, "max.message.bytes");
        http.post("/topics/bad", "{'records':[" + "{},".repeat(100_000) + "{}]}")
                .refused(413, "elements-max");
        http.post("/topics/bad", "{'records':[{'value':" + "[".repeat(100_000)).refused(400, "depth");
    }

    @Test
    void gzipIsUnpackedWithinTheSameBoundAndNothingElseIs() throws IOException {
        Http packed = http.with("Content-Encoding", "gzip");
        packed.send("POST", "/topics/bad", gzip(ONE.replace('\'', '"'))).succeeded();
        packed.send("POST", "/topics/bad", gzip(" ".repeat(3 << 20))).refused(413, "body-size-max");
        packed.post("/topics/bad", ONE).refused(400, "not gzip");
        http.with("Content-Encoding", "br").post("/topics/bad", ONE).refused(415, "gzip or identity");
    }

    @Test
    void bodiesThatNeverEndAreAnsweredAndGiveTheirRoomBack() {
        String chunk = "100000\r\n" + " ".repeat(1 << 20) + "\r\n";
        String chunked = POST + "Transfer-Encoding: chunked\r\n\r\n";
        assertThat(raw(chunked + chunk.repeat(3) + "0\r\n\r\n")).startsWith("HTTP/1.1 413");

        var one = Http.beside(() -> raw(chunked + chunk.repeat(2)));
        var other = Http.beside(() -> raw(chunked + chunk.repeat(2)));

        assertThat(Http.await(one) + Http.await(other))
                .contains("HTTP/1.1 408", "body-timeout", "HTTP/1.1 503", "bodies-size-max");
        http.post("/topics/bad", ONE + " ".repeat(2_000_000)).succeeded();
    }

    @Test
    void wrongPathsMethodsAndNumbersAreExplained() {
        http.get("/nowhere/at/all").refused(404, "/openapi.json");
        http.delete("/topics/bad").refused(405, "GET, POST");
        http.get("/topics/bad/partitions/first").refused(400, "a whole number");
        http.post("/topics/no%20name", ONE).refused(422, "name");
        assertThat(raw("GET /topics/%zz HTTP/1.1\r\nHost: localhost\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    @ParameterizedTest
    @CsvSource({
        "Origin,https://other.example",
        "Origin,null",
        "Origin,http://127.0.0.1:1",
        "Origin,https://friend.example.other.example",
        "Referer,https://other.example/page",
        "Sec-Fetch-Site,cross-site",
        "Sec-Fetch-Site,same-site"
    })
    void pagesOfOtherSitesNeitherWriteNorRead(String header, String value) {
        http.with(header, value).post("/topics/bad", ONE).refused(403, "allowed-origins");
        http.with(header, value).get("/topics").refused(403, "allowed-origins");
    }

    @Test
    void theNodesOwnPagesAndThoseOfAllowedSitesDo() {
        http.with("Origin", "http://" + NODE.node().server())
                .post("/topics/bad", ONE)
                .succeeded();
        Http friend = http.with("Origin", HttpNode.FRIEND, "Sec-Fetch-Site", "cross-site");
        Http.Answer preflight =
                friend.with("Access-Control-Request-Method", "POST").send("OPTIONS", "/topics/bad", "");
        assertThat(preflight.header("Access-Control-Allow-Methods")).contains("POST");
        Http.Answer answer = friend.post("/topics/bad", ONE);
        answer.succeeded();
        assertThat(answer.header("Access-Control-Allow-Origin")).isEqualTo(HttpNode.FRIEND);
    }

    @ParameterizedTest
    @CsvSource({"other.example:8080,421", "akkord:8080,200", "akkord.default.svc,200", "[::1]:8080,200"})
    void theNodeAnswersToNoNameThatAnotherSiteCouldOwn(String host, int status) {
        assertThat(raw("GET /topics HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host
                        + "\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    @ParameterizedTest
    @CsvSource({
        "other.example:8080,http://other.example:8080,application/grpc,421",
        "other.example:8080,http://other.example:8080,application/grpc-web+proto,421",
        "127.0.0.1:8080,http://other.example,application/grpc,403",
        "127.0.0.1:8080,null,application/grpc+proto,403"
    })
    void aPageOfAnotherSiteCannotCallGrpc(String host, String origin, String type, int status) {
        http.post("/topics/bad", ONE).succeeded();
        String deleteTopicBad = "\0\0\0\0\5\n\3bad";
        assertThat(raw("POST /akkord.v1.Topics/Delete HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin
                        + "\r\nContent-Type: " + type + "\r\nContent-Length: 10\r\nConnection: close\r\n\r\n"
                        + deleteTopicBad))
                .startsWith("HTTP/1.1 " + status);
        http.get("/topics/bad").succeeded();
    }

    @Test
    void aGrpcClientReachesTheNodeByAnyName() throws Exception {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(NODE.node().server())
                .usePlaintext()
                .overrideAuthority("log.example.org:8080")
                .build();
        try {
            CompletableFuture<Status> ended = new CompletableFuture<>();
            ClientCall<ListTopicsRequest, ListTopicsResponse> call =
                    channel.newCall(TopicsMethods.LIST, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status);
                        }
                    },
                    new Metadata());
            call.request(1);
            call.sendMessage(ListTopicsRequest.getDefaultInstance());
            call.halfClose();
            assertThat(ended.get(1, TimeUnit.MINUTES).getCode()).isEqualTo(Status.Code.OK);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aBrowsersGetThatNamesNoSiteDoesNotAdvanceAConsumer() {
        http.post("/topics/unmarked", ONE).succeeded();
        String instance = "/consumers/unmarked/instances/one";
        http.post("/consumers/unmarked", "{'name':'one','format':'json','auto.offset.reset':'earliest'}")
                .succeeded();
        http.post(instance + "/assignments", "{'partitions':[{'topic':'unmarked','partition':0}]}");
        Http browser =
                http.with("User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0");

        browser.get(instance + "/records?timeout=30000").refused(403, "which site");

        assertThat(http.get(instance + "/records?timeout=30000")
                        .succeeded()
                        .path(0)
                        .path("offset")
                        .asInt(-1))
                .isZero();
        http.delete(instance).succeeded();
        browser.with("Referer", "http://" + NODE.node().server() + "/")
                .get("/topics")
                .succeeded();
        http.with("User-Agent", "Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.4.0")
                .get("/topics")
                .succeeded();
    }

    @ParameterizedTest
    @CsvSource({"/,200", "/console/pages/app.js,200", "/console/sign-on,403", "/openapi.json,403", "/nothing,403"})
    void otherSitesMayLinkOnlyToTheConsolesFiles(String path, int status) {
        assertThat(raw("GET " + path + " HTTP/1.0\r\nSec-Fetch-Site: cross-site\r\n\r\n"))
                .contains("HTTP/1.1 " + status);
    }

    @Test
    void healthIsToldToTheSimplestProbe() {
        assertThat(raw("GET /health/ready HTTP/1.0\r\n\r\n"))
                .contains(" 200 OK")
                .endsWith("{\"status\":\"ready\"}");
        assertThat(raw("HEAD /health/live HTTP/1.0\r\nHost: other.example\r\n\r\n"))
                .contains(" 200 OK")
                .endsWith("\r\n\r\n");
    }

    /** All that the node says until it closes the connection. */
    private static String raw(String request) {
        URI node = URI.create("http://" + NODE.node().server());
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            socket.setSoTimeout((int) Http.PATIENCE.toMillis());
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(text.getBytes(UTF_8));
        }
        return packed.toByteArray();
    }
}
