package akkord.system.limits;

import static akkord.system.amqp.Rabbit.WITHIN;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord.Outcome;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.http.Http;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import jakarta.jms.Session;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A well-behaved application for each protocol. Each round connects anew, and uses the topics, queues and group of the first. */
final class GoodClients {

    static final String TOPIC = "good";
    static final int AMQP_PORT = Ports.free();
    static final int STOMP_PORT = Ports.free();
    static final int MQTT_PORT = Ports.free();
    static final int POSTGRES_PORT = Ports.free();

    private static final String QUEUE = "good-queue";
    private static final String LARGE = "x".repeat(100_000);

    private int rounds;

    void sendAndReceive(RunningNode node) throws Exception {
        rounds++;
        writeOverKafkaGrpcAndHttp(node);
        readInGroup(node);
        readOverPostgres();
        useQueues();
        try (MqttSocket mqtt = MqttSocket.open(MQTT_PORT).connect(MqttSocket.client("good"))) {
            assertThat(mqtt.subscribe("good", 1).publish("good", "hello").payloads(1))
                    .containsExactly("hello");
        }
    }

    /** Each write checks its acknowledgement, so a record that the readers miss has been lost, not refused. */
    private void writeOverKafkaGrpcAndHttp(RunningNode node) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", node.kafkaServer(), "transactional.id", "good");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var sent = producer.send(new ProducerRecord<>(TOPIC, "1"));
            // Without it, the client can send the commit first (docs/limits.md#transactions).
            producer.flush();
            producer.commitTransaction();
            assertThat(sent.get().hasOffset()).isTrue();
        }
        Outcome produced = node.run("2\n".getBytes(StandardCharsets.UTF_8), "produce", TOPIC);
        assertThat(produced.err()).as(node::logTail).startsWith("Wrote 1 record");
        new Http(node.server()).produce(TOPIC, 0, 3, 4);
    }

    private void readInGroup(RunningNode node) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "group.id",
                "good",
                "group.protocol",
                "consumer",
                "fetch.max.wait.ms",
                20,
                // The SQL query that follows sees only committed records.
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            List<String> values = new ArrayList<>();
            long deadline = System.nanoTime() + WITHIN.toNanos();
            while (values.size() < 3 && System.nanoTime() < deadline)
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            consumer.commitSync();
            assertThat(values).as(node::logTail).containsExactly("1", "2", "3");
        }
    }

    private void readOverPostgres() throws Exception {
        try (var sql = DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + POSTGRES_PORT + "/akkord?user=akkord");
                var rows = sql.createStatement().executeQuery("select count(*) from " + TOPIC)) {
            assertThat(rows.next()).isTrue();
            assertThat(rows.getInt(1)).isEqualTo(3 * rounds);
        }
    }

    private void useQueues() throws Exception {
        try (var rabbit = Rabbit.factory(AMQP_PORT).newConnection()) {
            Channel channel = rabbit.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, null);
            String replies = channel.queueDeclare().getQueue();
            Rabbit.send(channel, "", replies, LARGE);
            assertThat(Rabbit.consume(channel, replies, true).bodies(1).get(0)).hasSameSizeAs(LARGE);
            Rabbit.send(channel, "", QUEUE, "0-9-1");
        }
        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            stomp.send("/queue/" + QUEUE, "STOMP");
        }
        try (var jms = Jms.started(Jms.factory("amqp://127.0.0.1:" + AMQP_PORT).createConnection())) {
            Session session = jms.createSession();
            var consumer = session.createConsumer(session.createQueue(QUEUE));
            for (int count = 0; count < 2; count++)
                assertThat(Jms.next(consumer)).isNotNull();
        }
    }
}
