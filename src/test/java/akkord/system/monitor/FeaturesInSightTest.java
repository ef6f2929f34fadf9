package akkord.system.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.HistoryKind;
import akkord.protocol.grpc.v1.HistoryRequest;
import akkord.protocol.grpc.v1.MonitorMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.Akkord;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.mqtt.MqttSocket;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A node with queues, MQTT, a live query and a mirror, as Prometheus and a browser see it. */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FeaturesInSightTest {
    /** The series that a node has only while it uses these features. */
    static final Pattern SERIES = Pattern.compile("akkord_(queue|mqtt|mirror|live_query)_\\w+");

    /** Only a cluster that stands by for a site has this series, and it has no queues. */
    private static final String SITE_AGE = "akkord_mirror_site_age_seconds";

    private static final Duration AT_MOST = Duration.ofMinutes(1);

    @TempDir
    static Path folder;

    private static RunningNode source;
    private static RunningNode node;
    private static int amqpPort;
    private static int mqttPort;

    @BeforeAll
    static void start() {
        amqpPort = Ports.free();
        mqttPort = Ports.free();
        source = RunningNode.start(folder.resolve("source"));
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + amqpPort,
                "--mqtt-port=" + mqttPort,
                "-Dakkord.metrics.sample-interval=500ms",
                "-Dakkord.metrics.history-interval=2s",
                "-Dbroker.group.initial.rebalance.delay.ms=0");
        source.run("a\nb\n".getBytes(UTF_8), "produce", "invoices").succeeded();
        source.run("queue", "create", "of-the-site").succeeded();
        source.run("queue", "publish", "of-the-site", "waiting job").succeeded();
        node.run("mirror", "create", "east", "--from=" + source.kafkaServer()).succeeded();
        node.run("queue", "create", "failed").succeeded();
        node.run("queue", "create", "jobs", "--dead-letter-queue=failed").succeeded();
        node.run("{\"amount\":1}\n".repeat(6000).getBytes(UTF_8), "produce", "orders")
                .succeeded();
        node.run("consume", "orders", "--group=billing", "--max=1000").succeeded();
        HistoryRequest lag = HistoryRequest.newBuilder()
                .setKind(HistoryKind.HISTORY_KIND_GROUP)
                .setName("billing")
                .build();
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), AT_MOST)) {
            Eventually.holds(
                    "the newest subject has a history",
                    AT_MOST,
                    () -> client.call(MonitorMethods.HISTORY, lag).getPointsList().stream()
                                    .filter(point -> point.getValues(0) == 5000)
                                    .count()
                            > 1);
        }
    }

    @AfterAll
    static void stop() {
        if (node != null) node.close();
        if (source != null) source.close();
    }

    @Test
    @Order(3)
    void theDashboardAndTheAlertsHaveDataForEachFeature() throws IOException {
        node.run("sql", "CREATE LIVE QUERY large AS SELECT amount FROM orders WHERE amount > 5")
                .succeeded();
        Path docs = Akkord.home().resolve("docs");
        List<String> queries = new ArrayList<>(new ObjectMapper()
                .readTree(docs.resolve("grafana/akkord.json").toFile())
                .findValuesAsText("expr"));
        queries.removeIf(SERIES.asPredicate().negate());
        SERIES.matcher(Files.readString(docs.resolve("prometheus/alerts.yml")))
                .results()
                .forEach(name -> queries.add(name.group()));
        queries.remove(SITE_AGE);
        assertThat(queries).hasSizeGreaterThan(30);
        try (Prometheus prometheus = new Prometheus(folder, node)) {
            for (String query : queries)
                Eventually.holds(query + " has data", AT_MOST, () -> !prometheus
                        .query(query.replace("$job", "akkord").replace("$__rate_interval", "1m"))
                        .isEmpty());
        }
    }

    @Test
    @Order(1)
    void anOperatorWorksWithClientsQueuesAndGraphs() throws Exception {
        Connection worker = Rabbit.factory(amqpPort).newConnection("thumbnail-worker");
        try (MqttSocket device = MqttSocket.open(mqttPort)
                .connect(MqttSocket.client("thermostat-17"))
                .subscribe("plant/#", 1)) {
            Channel channel = worker.createChannel();
            channel.basicQos(10);
            channel.basicConsume(
                    "jobs",
                    false,
                    "rejects-all",
                    (tag, job) -> channel.basicReject(job.getEnvelope().getDeliveryTag(), false),
                    tag -> {});

            Browser.runs("operator.test.js", node, Map.of());
        } finally {
            worker.abort();
        }
    }

    @Test
    @Order(2)
    void aMirrorOfASiteIsPromotedInTheConsole() {
        try (RunningNode standby = RunningNode.start(folder.resolve("standby"))) {
            standby.run("mirror", "create", "east", "--from=" + source.kafkaServer(), "--site=" + source.server())
                    .succeeded();
            Eventually.holds("the snapshot's age is reported", AT_MOST, () -> Scrape.of(standby)
                    .text()
                    .contains(SITE_AGE));

            Browser.runs("site.test.js", standby, Map.of());
        }
    }
}
