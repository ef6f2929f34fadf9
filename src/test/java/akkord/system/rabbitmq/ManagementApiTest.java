package akkord.system.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Akkord;
import akkord.system.ConnectWorker;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.kafka.ClientProcess;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real programs use the management API of RabbitMQ and then that of a node, and must see the same. */
@Tag("faults")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManagementApiTest {
    private static final Path CLIENTS = Akkord.home().resolve("src/test/clients");
    private static final String PYTHON = "/usr/bin/python3";
    private static final String LOGIN = "Basic " + Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8));
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Broker AKKORD = new Broker(Ports.free(), Ports.free());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RabbitMq rabbitMq;
    private static Broker original;
    private static RunningNode node;

    private record Broker(int port, int amqpPort) {
        HttpResponse<String> send(String method, String path, String body) {
            return HTTP.sendAsync(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + path))
                                    .header("Authorization", LOGIN)
                                    .header("Content-Type", "application/json")
                                    .timeout(Rabbit.WITHIN)
                                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
        }

        /** Makes a call that must succeed. The body has single quotes for double ones. */
        String call(String method, String path, String body) {
            HttpResponse<String> response = send(method, path, body.replace('\'', '"'));
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            return response.body();
        }

        String get(String path) {
            return call("GET", path, "");
        }
    }

    @BeforeAll
    static void start() throws IOException {
        rabbitMq = new RabbitMq(folder.resolve("rabbitmq"), true);
        original = new Broker(rabbitMq.managementPort, rabbitMq.amqpPort);
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + AKKORD.amqpPort,
                "--management-port=" + AKKORD.port,
                "-Dbroker.listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
                "-Dbroker.sasl.enabled.mechanisms=SCRAM-SHA-256",
                "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "-Dbroker.super.users=User:guest",
                "-Dakkord.security.first-user.name=guest",
                "-Dakkord.security.first-user.password=guest");
    }

    @AfterAll
    static void stop() {
        if (rabbitMq != null) rabbitMq.close();
        if (node != null) node.close();
    }

    /** The table in docs/reference/management-api.md sums up the accepted differences. A difference in the statistics may be absent from a run. */
    @Test
    @Order(1)
    void everyEndpointAnswersAsRabbitMqDoesExceptForTheListedDifferences() throws IOException {
        Debian.needs("python3-pika", "/usr/lib/python3/dist-packages/pika/__init__.py");
        for (Broker broker : List.of(original, AKKORD))
            run(PYTHON, "management/calls.py", broker.port, broker.amqpPort, folder.resolve(broker.port + ".json"));
        Ran compared = run(
                PYTHON,
                "management/compare.py",
                folder.resolve(original.port + ".json"),
                folder.resolve(AKKORD.port + ".json"),
                "management/differences.txt");
        assertThat(compared.out()).isEmpty();
        assertThat(node.logTail()).doesNotContain(" ERROR ");
    }

    @Test
    void hopSeesTheSame() {
        assertSame(
                broker -> run(
                                ClientProcess.javaCommand(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                ClientProcess.jars(ConnectWorker.installed("hop")),
                                "hop/Hop.java",
                                broker.port)
                        .out(),
                "[kept]");
    }

    @Test
    void rabbitmqadminSeesTheSame() {
        Path script = RabbitMq.programs()
                .resolveSibling("lib/rabbitmq/plugins/rabbitmq_management-4.2.5/priv/www/cli/rabbitmqadmin");
        List<String> commands = List.of(
                "declare vhost name=admin",
                "declare exchange name=work type=direct",
                "declare queue name=jobs queue_type=quorum",
                "declare binding source=work destination=jobs routing_key=k",
                "declare policy name=short pattern=^jobs definition={\"max-length\":5} priority=2",
                "publish exchange=work routing_key=k payload=hello",
                "get queue=jobs ackmode=ack_requeue_false",
                "list queues name type durable",
                "list bindings",
                "list policies",
                "purge queue name=jobs",
                "delete vhost name=admin");
        assertSame(
                broker -> commands.stream()
                        .map(command -> run(Stream.concat(
                                                Stream.of(
                                                        PYTHON,
                                                        script.toString(),
                                                        "--host=127.0.0.1",
                                                        "--port=" + broker.port,
                                                        "--vhost=admin"),
                                                Stream.of(command.split(" ")))
                                        .toArray())
                                .out())
                        .collect(Collectors.joining()),
                "hello");
    }

    /** Flower is neither in Debian nor in conda-forge, so this makes the request of its page Broker. */
    @Test
    void flowersRequestShowsTheSameAndAQueueHasARate() {
        assertSame(
                broker -> {
                    broker.call("PUT", "queues/%2F/celery", "{'durable':true}");
                    broker.get("queues/%2F/celery");
                    for (int task = 0; task < 20; task++)
                        broker.call(
                                "POST",
                                "exchanges/%2F/amq.default/publish",
                                "{'routing_key':'celery','payload':'','payload_encoding':'string','properties':{}}");
                    if (broker.equals(AKKORD))
                        assertThat(broker.get("queues/%2F/celery?columns=message_stats.publish_details"))
                                .containsPattern("rate\":[0.]*[1-9]");
                    Eventually.holds("the tasks are counted", Rabbit.WITHIN, () -> broker.get("queues/%2F")
                            .contains("\"messages_ready\":20"));
                    JsonNode queues =
                            Assertions.assertDoesNotThrow(() -> new ObjectMapper().readTree(broker.get("queues/%2F")));
                    JsonNode celery = queues.findParents("name").stream()
                            .filter(queue -> queue.path("name").asText().equals("celery"))
                            .findFirst()
                            .orElseThrow();
                    return Stream.of("name", "messages", "messages_unacknowledged", "messages_ready", "consumers")
                            .map(field -> celery.path(field).asText())
                            .collect(Collectors.joining(" "));
                },
                "celery 20 0 20 0");
    }

    @Test
    void exportedDefinitionsBringPasswordsPermissionsAndPoliciesInBothDirections() throws Exception {
        original.call("PUT", "vhosts/moved", "");
        original.call("PUT", "users/mover", "{'password':'geheim-ß','tags':''}");
        original.call("PUT", "permissions/moved/mover", "{'configure':'','write':'^amq.default$','read':'.*'}");
        original.call(
                "PUT", "policies/moved/dead", "{'pattern':'^jobs','definition':{'dead-letter-exchange':'amq.fanout'}}");
        original.call("PUT", "queues/moved/jobs", "{'durable':true}");
        original.call("PUT", "queues/moved/failed", "{'durable':true}");
        original.call("POST", "bindings/moved/e/amq.fanout/q/failed", "{}");
        Path file = Files.writeString(folder.resolve("definitions.json"), original.get("definitions"));

        node.run(
                        "queue",
                        "import",
                        file.toString(),
                        "--user=guest",
                        "--password-file=" + Files.writeString(folder.resolve("password"), "guest"))
                .succeeded();
        useAsMover(AKKORD);

        original.call("DELETE", "vhosts/moved", "");
        original.call("DELETE", "users/mover", "");
        original.call("POST", "definitions", AKKORD.get("definitions"));
        useAsMover(original);
    }

    private static void useAsMover(Broker broker) throws Exception {
        ConnectionFactory factory = Rabbit.factory(broker.amqpPort);
        factory.setVirtualHost("moved");
        factory.setUsername("mover");
        assertThatThrownBy(factory::newConnection).isInstanceOf(AuthenticationFailureException.class);
        factory.setPassword("geheim-ß");
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            Rabbit.send(channel, "", "jobs", "rejected");
            channel.basicReject(
                    Rabbit.consume(channel, "jobs", false).next().getEnvelope().getDeliveryTag(), false);
            assertThat(Rabbit.consume(channel, "failed", true).bodies(1)).containsExactly("rejected");
            assertThat(Rabbit.refusal(connection, other -> other.queueDelete("jobs")))
                    .startsWith("403");
        }
    }

    @Test
    void permissionsCoverAmqTopicButNoPlainTopic() throws Exception {
        AKKORD.call("PUT", "users/app", "{'password':'guest','tags':''}");
        AKKORD.call("PUT", "permissions/%2F/app", "{'configure':'.*','write':'.*','read':'.*'}");
        Path password = Files.writeString(folder.resolve("password"), "guest");
        node.run("topic", "create", "payroll", "--user=guest", "--password-file=" + password)
                .succeeded();
        ConnectionFactory factory = Rabbit.factory(AKKORD.amqpPort);
        factory.setUsername("app");
        try (Connection app = factory.newConnection()) {
            assertThat(Rabbit.refusal(app, channel -> Rabbit.consume(channel, "payroll", false)))
                    .startsWith("404");
            assertThat(Rabbit.refusal(app, channel -> Rabbit.send(channel, "", "payroll", "x")))
                    .startsWith("403");
            Channel channel = app.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "news.#");
            Rabbit.send(channel, "amq.topic", "news.local", "allowed");
            assertThat(Rabbit.consume(channel, queue, true).bodies(1)).containsExactly("allowed");
            channel.queueDelete(queue);
        }
        AKKORD.call("DELETE", "users/app", "");
    }

    @Test
    void refusedDefinitionsChangeNothing() {
        String before = AKKORD.get("definitions");
        for (String wrong : List.of(
                "'bindings':[{'source':'missing','destination':'missing'}]",
                "'users':[{'name':'u','password_hash':'!'}]",
                "'parameters':[{'name':'s','component':'shovel'}]"))
            assertThat(AKKORD.send(
                                    "POST",
                                    "definitions",
                                    ("{'vhosts':[{'name':'new'}]," + wrong + "}").replace('\'', '"'))
                            .body())
                    .contains("bad_request", "nothing was imported");
        assertThat(AKKORD.get("definitions")).isEqualTo(before);
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrderAndMalformedOnesAreRefused() throws IOException {
        String head = " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + LOGIN + "\r\n";
        assertThat(exchange("PUT /api/queues/%2F/chunked" + head
                        + "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1\r\n}\r\n0\r\n\r\n"
                        + "DELETE /api/queues/%2F/chunked" + head + "\r\nGET /api/queues/%zz" + head
                        + "\r\nGET /api/shovels" + head + "Connection: close\r\n\r\n"))
                .containsSubsequence(" 201 ", " 204 ", "malformed escape", "does not serve GET /api/shovels");
        assertThat(exchange("POST /api/definitions" + head + "Content-Length: 999999999\r\n\r\n"))
                .contains(" 400 ", "at most");
        assertThat(exchange("POST /api/definitions" + head + "Origin: http://other.example\r\n\r\n"))
                .contains(" 403 ");
        for (String mark : List.of(
                "Referer: http://other.example/",
                "Sec-Fetch-Site: cross-site",
                "User-Agent: Mozilla/5.0 Gecko/20100101"))
            assertThat(exchange("GET /api/aliveness-test/%2F" + head + mark + "\r\n\r\n"))
                    .contains(" 403 ");
        assertThat(exchange("no HTTP at all\r\n\r\n")).contains(" 400 ");
    }

    private static String exchange(String requests) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", AKKORD.port)) {
            socket.setSoTimeout((int) Rabbit.WITHIN.toMillis());
            socket.getOutputStream().write(requests.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static void assertSame(Function<Broker, String> program, String expectedPart) {
        String expected = program.apply(original);
        assertThat(program.apply(AKKORD)).isEqualTo(expected).contains(expectedPart);
    }

    private static Ran run(Object... command) {
        return Ran.of(
                        new ProcessBuilder(
                                        Stream.of(command).map(Object::toString).toList())
                                .directory(CLIENTS.toFile()),
                        new byte[0],
                        10)
                .succeeded();
    }
}
