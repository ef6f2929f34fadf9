package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.protocol.security.authentication.JsonHttp;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.MqttSocket;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.function.Executable;

/** One user's open connection at every door, each with an action that needs a right on the names that begin with the user's name. */
final class UserConnections implements AutoCloseable {
    private static final byte[] BODY = "{\"n\":1}".getBytes(UTF_8);

    final Map<String, Executable> actions = new LinkedHashMap<>();

    /** Completed when the node ends a subscription. */
    final Map<String, CompletableFuture<?>> subscriptions = new LinkedHashMap<>();

    private final List<AutoCloseable> open = new ArrayList<>();
    private final String user;
    private final String password;

    UserConnections(String user) {
        this.user = user;
        this.password = "secret-of-" + user;
    }

    void kafka(Map<String, Object> settings) throws Exception {
        KafkaProducer<byte[], byte[]> producer =
                kept(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
        producer.send(new ProducerRecord<>(user, 1, null, BODY)).get();
        KafkaConsumer<byte[], byte[]> consumer =
                kept(new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        TopicPartition partition = new TopicPartition(user, 1);
        consumer.assign(List.of(partition));
        actions.put("Kafka", () -> {
            consumer.seek(partition, 0);
            assertThat(consumer.poll(Duration.ofMinutes(1))).isNotEmpty();
        });
    }

    /** Writes to both partitions, so that one call is forwarded. */
    void grpcAndHttp(String server) throws Exception {
        AkkordClient client = kept(new AkkordClient(
                ServerAddress.parse(server), Duration.ofMinutes(1), ClientSecurity.NONE.withPassword(user, password)));
        actions.put(
                "gRPC",
                () -> client.call(
                        TopicsMethods.DESCRIBE,
                        DescribeTopicRequest.newBuilder().setName(user).build()));
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Function<String, HttpRequest.Builder> request =
                path -> HttpRequest.newBuilder(URI.create("http://" + server + "/topics/" + user + path))
                        .header("Authorization", JsonHttp.basic(user, password));
        for (int partition = 0; partition < 2; partition++) {
            HttpRequest write = request.apply("/partitions/" + partition)
                    .header("Content-Type", "application/vnd.kafka.json.v2+json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"records\":[{\"value\":{\"n\":1}}]}"))
                    .build();
            actions.put("HTTP " + partition, () -> assertThat(http.send(write, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .containsPattern("\"offset\":\\d"));
        }
        HttpResponse<InputStream> events =
                http.send(request.apply("/stream").build(), HttpResponse.BodyHandlers.ofInputStream());
        assertThat(events.statusCode()).isEqualTo(200);
        subscriptions.put("HTTP", Akkord.drained(events.body()));
    }

    /** Leaves a will at {@code USER/gone}. */
    MqttSocket mqtt(int port, String will) throws IOException {
        MqttSocket client = kept(new MqttSocket(new Socket("127.0.0.1", port)))
                .connect(MqttSocket.client("").will(user + "/gone", will, 0).login(user, password));
        actions.put("MQTT", () -> client.publish(user + "/state", "on"));
        return client;
    }

    void amqpAndStomp(int amqpPort, int stompPort) throws Exception {
        String queue = user + "-jobs";
        ConnectionFactory factory = Rabbit.factory(amqpPort);
        factory.setUsername(user);
        factory.setPassword(password);
        var channel = kept(factory.newConnection()).createChannel();
        channel.queueDeclare(queue, true, false, false, Map.of());
        actions.put("AMQP 0-9-1", () -> channel.basicGet(queue, true));
        CompletableFuture<Object> ended = new CompletableFuture<>();
        kept(factory.newConnection())
                .createChannel()
                .basicConsume(queue, true, (tag, message) -> {}, ended::complete, (tag, why) -> ended.complete(why));
        subscriptions.put("AMQP 0-9-1", ended);

        var jms = kept(Jms.factory("amqp://127.0.0.1:" + amqpPort).createConnection(user, password))
                .createSession();
        var sender = jms.createProducer(jms.createQueue(queue));
        actions.put("AMQP 1.0", () -> sender.send(jms.createTextMessage("job")));

        Socket stomp = kept(new Socket("127.0.0.1", stompPort));
        assertThat(exchange(stomp, "CONNECT\naccept-version:1.2\nlogin:" + user + "\npasscode:" + password))
                .startsWith("CONNECTED");
        actions.put("STOMP", () -> assertThat(exchange(stomp, "SEND\nreceipt:1\ndestination:/amq/queue/" + queue))
                .startsWith("RECEIPT"));
    }

    private static String exchange(Socket socket, String frame) throws IOException {
        socket.getOutputStream().write((frame + "\n\n\0").getBytes(UTF_8));
        StringBuilder reply = new StringBuilder();
        for (int next; (next = socket.getInputStream().read()) > 0; ) reply.append((char) next);
        return reply.toString().strip();
    }

    java.sql.Statement sql(int port) throws SQLException {
        var statement = kept(DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + port + "/akkord?sslResponseTimeout=90000", user, password))
                .createStatement();
        actions.put("PostgreSQL", () -> statement.execute("SELECT count(*) FROM " + user));
        return statement;
    }

    /** Returns the errors of the actions that fail now, by door. */
    Map<String, Throwable> failures() {
        Map<String, Throwable> failures = new LinkedHashMap<>();
        actions.forEach((door, action) -> failures.compute(door, (same, none) -> catchThrowable(action::execute)));
        return failures;
    }

    private <T extends AutoCloseable> T kept(T connection) {
        open.add(connection);
        return connection;
    }

    /** Ignores errors, since the node has closed some of the connections. */
    @Override
    public void close() {
        for (AutoCloseable connection : open) {
            var unused = catchThrowable(connection::close);
        }
    }
}
