package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.ClientAdminMethods;
import akkord.protocol.grpc.v1.ClientConnection;
import akkord.protocol.grpc.v1.HistoryKind;
import akkord.protocol.grpc.v1.HistoryRequest;
import akkord.protocol.grpc.v1.ListClientsRequest;
import akkord.protocol.grpc.v1.ListClientsResponse;
import akkord.protocol.grpc.v1.MeasureTopicsRequest;
import akkord.protocol.grpc.v1.MonitorMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The list of clients, the commands for a queue's messages, and the history, on two nodes. Clients use one node, and the operator the other. */
@Timeout(300)
class OperatorViewTest {
    private static final List<String> PORT_FLAGS = List.of("--mqtt-port", "--amqp-port", "--stomp-port", "--sql-port");
    private static final Duration WITHIN = Duration.ofSeconds(90);

    private static int firstPort;
    private static RunningCluster cluster;
    private static RunningNode served;
    private static RunningNode operator;
    private static AkkordClient admin;

    @BeforeAll
    static void start(@TempDir Path folder) {
        firstPort = Ports.freeInARow(2 * PORT_FLAGS.size());
        cluster = RunningCluster.withPorts(
                PORT_FLAGS,
                folder,
                2,
                firstPort,
                "-Dakkord.metrics.sample-interval=500ms",
                "-Dakkord.metrics.history-interval=2s");
        served = cluster.node(1);
        operator = cluster.node(2);
        admin = new AkkordClient(ServerAddress.parse(operator.server()), WITHIN);
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close();
        if (cluster != null) cluster.close();
    }

    @Test
    void aQueuesConsumersOfThreeProtocolsAreListedAndClosingOneRequeuesItsMessage() throws Exception {
        Connection rabbit = rabbit("worker");
        Channel channel = rabbit.createChannel();
        channel.queueDeclare("work", true, false, false, Map.of());
        channel.queueBind("work", "amq.direct", "urgent");
        channel.basicQos(7);
        channel.basicConsume("work", false, "tag-1", (tag, delivery) -> {}, tag -> {});
        run("queue", "publish", "work", "job");
        ClientConnection amqp = listed("AMQP 0-9-1", "unacknowledged: 1");
        try (StompClient stomp =
                        StompClient.open(port("--stomp-port")).connect().subscribe("/amq/queue/work");
                var jms = Jms.factory("amqp://" + served.host() + ":" + port("--amqp-port"))
                        .createConnection()) {
            CompletableFuture<Exception> jmsEnded = new CompletableFuture<>();
            jms.setExceptionListener(jmsEnded::complete);
            var session = jms.createSession();
            session.createConsumer(session.createQueue("work"));

            assertThat(run("queue", "describe", "work"))
                    .contains("AMQP 1.0", "STOMP 1.2")
                    .containsPattern("worker +tag-1 +7 +1")
                    .containsPattern("amq.direct +urgent");
            assertThat(run("client", "describe", amqp.getId()))
                    .contains("RabbitMQ", "queue work")
                    .containsPattern("1 +plain +0 +0 +1 +1");
            assertThat(pagedIds(ListClientsRequest.newBuilder().setQueue("work")))
                    .hasSize(3)
                    .doesNotHaveDuplicates();
            assertThat(pagedIds(ListClientsRequest.newBuilder()))
                    .doesNotHaveDuplicates()
                    .contains(amqp.getId())
                    .anyMatch(id -> id.startsWith("2-"));

            close(listed("AMQP 1.0", "QpidJMS"));
            assertThat(jmsEnded.get()).hasMessageContaining("maintenance");
            close(amqp);
            assertThat(stomp.bodies(1)).containsExactly("job");
            Eventually.holds("the AMQP client knows", WITHIN, () -> !rabbit.isOpen());
            assertThat(rabbit.getCloseReason()).hasMessageContaining("maintenance");
            close(listed("STOMP", "queue: \"work\""));
            assertThat(stomp.next().header("message")).contains("maintenance");
        }
    }

    @Test
    void theReadersOfATopicAreListedAndNodesAreNot() throws Exception {
        run("topic", "create", "events", "--partitions=2", "--replication-factor=2");
        served.run("one\n".getBytes(UTF_8), "produce", "events").succeeded();
        Map<String, Object> settings = Map.of("bootstrap.servers", served.kafkaServer(), "client.id", "loner");
        try (var kafka = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            kafka.assign(List.of(new TopicPartition("events", 0)));
            Eventually.holds("the reader is listed with its rate", WITHIN, () -> {
                kafka.poll(Duration.ofMillis(500));
                return Pattern.compile("loner +apache-kafka-java \\S+ +[1-9].*topic events")
                        .matcher(run("client", "list", "--protocol=kafka"))
                        .find();
            });
            assertThat(run("client", "list")).doesNotContain("akkord-replica");
            close(listed("Kafka", "topic: \"events\""));
        }
        var follower = Commands.begin(
                new byte[0],
                List.of("consume", "events", "--share-group=packers", "--max=2", "--server=" + served.server()));
        close(listed("gRPC", "group: \"packers\""));
        served.run("two\n".getBytes(UTF_8), "produce", "events").succeeded();
        assertThat(follower.get().succeeded().out()).contains("one", "two");
    }

    @Test
    void connectionsOfMqttSqlAndHttpAreListedAndClosed() throws Exception {
        try (MqttSocket device = MqttSocket.open(port("--mqtt-port"))
                .connect(MqttSocket.client("device"))
                .subscribe("plant/#", 1)) {
            close(listed("MQTT 5", "subscription: \"plant/#\""));
            assertThat(device.read().type).as("DISCONNECT").isEqualTo(14);
        }
        try (var sql = DriverManager.getConnection("jdbc:postgresql://" + served.host() + ":" + port("--sql-port")
                + "/akkord?user=akkord&ApplicationName=report&assumeMinServerVersion=12")) {
            close(listed("SQL", "name: \"report\""));
            assertThat(sql.isValid(0)).isFalse();
        }
        try (Socket http =
                new Socket(served.host(), ServerAddress.parse(served.server()).port())) {
            http.getOutputStream()
                    .write(("GET /topics HTTP/1.1\r\nHost: " + served.server() + "\r\nUser-Agent: probe/1\r\n\r\n")
                            .getBytes(UTF_8));
            close(listed("HTTP", "library: \"probe/1\""));
        }
        operator.run("client", "close", "device").refused("not the id of a connection");
        operator.run("client", "describe", "9-a").refused("no node 9");
    }

    @Test
    void aTopicBecomesAQueueAndATakenMessageReachesNoOtherConsumer() throws Exception {
        served.run("a\nb\nc\nd\ne\n".getBytes(UTF_8), "produce", "tasks").succeeded();
        try (Connection rabbit = rabbit("late")) {
            assertThatThrownBy(() -> rabbit.createChannel().queueDeclare("tasks", true, false, false, Map.of()))
                    .cause()
                    .hasMessageContaining("akkord queue create tasks --from-topic");
            served.run("queue", "create", "tasks", "--from-topic").succeeded();
            // A creation waits for all nodes, so both then know of the conversion too.
            run("topic", "create", "wide", "--partitions=2");
            Channel channel = rabbit.createChannel();
            assertThat(channel.queueDeclare("tasks", true, false, false, Map.of())
                            .getMessageCount())
                    .isEqualTo(5);

            assertThat(served.run("consume", "tasks").succeeded().err()).contains("takes nothing");
            assertThat(run("consume", "tasks", "--queue", "--max=1")).isEqualTo("a\n");
            assertThat(run("consume", "tasks", "--queue", "--max=1")).isEqualTo("b\n");
            GetResponse next = channel.basicGet("tasks", true);
            assertThat(next.getBody()).asString(UTF_8).isEqualTo("c");
            assertThat(next.getEnvelope().isRedeliver()).isFalse();
            assertThat(run("consume", "tasks", "--queue")).isEqualTo("d\ne\n");
            assertThat(channel.basicGet("tasks", true)).isNull();
        }
        assertThat(run("topic", "list")).doesNotContain("tasks");
        operator.run("queue", "create", "wide", "--from-topic").refused("has 2 partitions");
        operator.run("consume", "wide", "--queue").refused("no queue");
    }

    @Test
    void deadLettersReturnToTheirOwnQueuesAndTheOthersStay() throws Exception {
        try (Connection rabbit = rabbit("rejecting")) {
            Channel channel = rabbit.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("failed", true, false, false, Map.of());
            run("queue", "publish", "failed", "no letter");
            List<String> sources = List.of("mail", "gone", "volatile", "mail");
            for (int done = 0; done < sources.size(); done++) {
                String queue = sources.get(done);
                boolean isTemporary = queue.equals("volatile");
                channel.queueDeclare(
                        queue,
                        !isTemporary,
                        false,
                        isTemporary,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "failed"));
                channel.queueBind(queue, "amq.direct", "for-" + queue);
                channel.basicPublish("amq.direct", "for-" + queue, null, (queue + done).getBytes(UTF_8));
                channel.waitForConfirmsOrDie();
                channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
                int expected = done + 2;
                Eventually.holds("the letter arrives", WITHIN, () -> channel.messageCount("failed") == expected);
            }
            run("queue", "delete", "gone");

            assertThat(run("queue", "browse", "failed")).containsPattern("4 .* mail \\(rejected\\) +mail3");
            assertThat(run("queue", "redrive", "failed", "--id=4")).contains("Moved 1 message");
            GetResponse revived = channel.basicGet("mail", true);
            assertThat(revived.getBody()).asString(UTF_8).isEqualTo("mail3");
            assertThat(revived.getEnvelope().getExchange() + " "
                            + revived.getEnvelope().getRoutingKey())
                    .isEqualTo("amq.direct for-mail");
            assertThat(operator.run("queue", "redrive", "failed", "--id=4").err())
                    .contains("no ready message has the id 4");

            Akkord.Outcome all = operator.run("queue", "redrive", "failed");
            assertThat(all.out()).contains("Moved 2 messages");
            assertThat(all.err()).contains("Did not move 2 messages", "not a dead letter", "gone");
            assertThat(run("consume", "mail", "--queue") + run("consume", "volatile", "--queue"))
                    .isEqualTo("mail0\nvolatile2\n");
            assertThat(run("consume", "failed", "--queue", "--format=%v %d,")).isEqualTo("no letter 1,gone1 1,");
        }
    }

    @Test
    void aRedriveEndsAlthoughItsMessagesDieAgainAndLosesNone() throws Exception {
        run("queue", "create", "parked");
        run("queue", "create", "full", "--ttl=1ms", "--dead-letter-queue=parked");
        List<String> lines = IntStream.range(0, 250).mapToObj(Integer::toString).toList();
        operator.run(String.join("\n", lines).getBytes(UTF_8), "produce", "full")
                .succeeded();
        Callable<Boolean> allAreParked =
                () -> run("queue", "describe", "parked", "--output=json").contains("\"ready\":250");
        Eventually.holds("all have died", WITHIN, allAreParked);

        assertThat(run("queue", "redrive", "parked")).contains("Moved 250 messages");

        Eventually.holds("all have died again", WITHIN, allAreParked);
        assertThat(run("consume", "parked", "--queue", "--follow", "--max=250").lines())
                .containsExactlyInAnyOrderElementsOf(lines);
    }

    @Test
    void theHistoryAddsUpTheNodes() throws Exception {
        run("topic", "create", "spread", "--partitions=2");
        for (int partition = 0; partition < 2; partition++)
            operator.run("a\nb\n".getBytes(UTF_8), "produce", "spread", "--partition=" + partition)
                    .succeeded();
        run("queue", "create", "in-memory", "--temporary");
        run("queue", "publish", "in-memory", "x");
        AtomicLong size = new AtomicLong();
        Eventually.holds("both nodes have measured the topic", WITHIN, () -> {
            var measured = admin.call(
                    MonitorMethods.MEASURE_TOPICS,
                    MeasureTopicsRequest.newBuilder().setTopic("spread").build());
            size.set(measured.getTopics(0).getSizeBytes());
            return measured.getSilentNodesCount() == 0;
        });

        awaitPoint(HistoryKind.HISTORY_KIND_TOPIC, "spread", size.get());
        awaitPoint(HistoryKind.HISTORY_KIND_QUEUE, "in-memory", 1);
    }

    private static void awaitPoint(HistoryKind kind, String name, long firstValue) {
        HistoryRequest request =
                HistoryRequest.newBuilder().setKind(kind).setName(name).build();
        Eventually.holds(
                name + " has had " + firstValue,
                WITHIN,
                () -> admin.call(MonitorMethods.HISTORY, request).getPointsList().stream()
                        .anyMatch(point -> Math.round(point.getValues(0)) == firstValue));
    }

    /** Waits for a connection whose description, in protobuf's text form, has the part. */
    private static ClientConnection listed(String protocol, String part) {
        List<ClientConnection> found = new ArrayList<>();
        Eventually.holds(
                protocol + " is listed with " + part,
                WITHIN,
                () -> found.addAll(admin
                        .call(
                                ClientAdminMethods.LIST,
                                ListClientsRequest.newBuilder()
                                        .setProtocol(protocol)
                                        .build())
                        .getConnectionsList()
                        .stream()
                        .filter(each ->
                                each.toString().contains(part) && each.getBytesIn() > 0 && each.getBytesOut() > 0)
                        .toList()));
        return found.get(0);
    }

    private static List<String> pagedIds(ListClientsRequest.Builder request) throws InterruptedException {
        List<String> ids = new ArrayList<>();
        do {
            ListClientsResponse page =
                    admin.call(ClientAdminMethods.LIST, request.setLimit(1).build());
            page.getConnectionsList().forEach(each -> ids.add(each.getId()));
            request.setAfter(page.getNext());
        } while (!request.getAfter().isEmpty());
        return ids;
    }

    private static void close(ClientConnection client) {
        run("client", "close", client.getId(), "--reason=maintenance");
        operator.run("client", "describe", client.getId()).refused("no connection");
    }

    private static String run(String... arguments) {
        return operator.run(arguments).succeeded().out();
    }

    private static Connection rabbit(String name) throws Exception {
        return Rabbit.factory(port("--amqp-port")).newConnection(name);
    }

    private static int port(String flag) {
        return firstPort + 2 * PORT_FLAGS.indexOf(flag);
    }
}
