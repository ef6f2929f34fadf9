package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.http.Http;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The cluster of plain {@code mvn verify}: three nodes with default settings, a client at each door, and a killed controller. */
@Tag("quick")
@Isolated("its clients do not reconnect, so no node may fail for lack of CPU time")
class EveryDoorTest {

    private static final int NODES = 3;
    private static final List<String> PORT_FLAGS = List.of("--mqtt-port", "--amqp-port", "--stomp-port", "--sql-port");
    private static final Duration WITHIN = Duration.ofMinutes(2);

    private final int firstPort = Ports.freeInARow(NODES * PORT_FLAGS.size());
    private final List<String> records = new ArrayList<>();
    private final List<String> jobs = new ArrayList<>();

    @Test
    @Timeout(600)
    void whatEachDoorConfirmedOutlivesItsNode(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.withPorts(PORT_FLAGS, folder, NODES, firstPort)) {
            RunningNode doomed = cluster.controllerAt(cluster.node(1));
            RunningNode writer = cluster.others(doomed).get(0);
            RunningNode reader = cluster.others(doomed).get(1);
            doomed.run("topic", "create", "events", "--partitions=3", "--replication-factor=3")
                    .succeeded();
            connectDashboard(doomed).subscribe("plant/#", 1).disconnect();
            writeThroughEachDoor(doomed, "before");

            Eventually.holds(
                    "all replicas are in sync",
                    WITHIN,
                    () -> writer.run("cluster", "can-stop", "" + doomed.nodeId())
                                    .exitCode()
                            == 0);
            doomed.kill9();
            awaitFailover(writer, doomed);
            writeThroughEachDoor(writer, "after");

            assertThat(readInKafkaGroup(reader)).containsExactlyInAnyOrderElementsOf(records);
            assertThat(reader.run("query", "events").succeeded().out()).contains(records);
            assertThat(countBySql(reader, "events")).isEqualTo(records.size());
            try (StompClient worker = connectStomp(reader).subscribe("/amq/queue/jobs")) {
                assertThat(worker.bodies(jobs.size())).isEqualTo(jobs);
            }
            try (MqttSocket dashboard = connectDashboard(reader)) {
                assertThat(dashboard.payloads(2)).containsExactly("before", "after");
            }
        }
    }

    private void writeThroughEachDoor(RunningNode node, String when) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", node.kafkaServer());
        try (var kafka = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < NODES; partition++)
                kafka.send(new ProducerRecord<>(
                                "events", partition, null, expect(records, "kafka " + partition + " " + when)))
                        .get();
        }
        node.run(expect(records, "grpc " + when).getBytes(UTF_8), "produce", "events")
                .succeeded();
        new Http(node.server())
                .post(
                        "/topics/events",
                        "{\"records\": [{\"value\": " + expect(records, "\"http " + when + "\"") + "}]}")
                .succeeded();

        ConnectionFactory rabbit = Rabbit.factory(port("--amqp-port", node));
        try (var connection = rabbit.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());
            channel.confirmSelect();
            channel.basicPublish(
                    "",
                    "jobs",
                    MessageProperties.PERSISTENT_BASIC,
                    expect(jobs, "amqp " + when).getBytes(UTF_8));
            channel.waitForConfirmsOrDie(WITHIN.toMillis());
        }
        try (JMSContext jms =
                Jms.factory("amqp://" + node.host() + ":" + rabbit.getPort()).createContext()) {
            jms.createProducer().send(jms.createQueue("jobs"), expect(jobs, "jms " + when));
        }
        try (StompClient stomp = connectStomp(node)) {
            stomp.send("/amq/queue/jobs", expect(jobs, "stomp " + when));
        }
        try (MqttSocket device = MqttSocket.open(port("--mqtt-port", node)).connect(MqttSocket.client("device"))) {
            device.publish("plant/state", when, 1, false);
        }
    }

    private static String expect(List<String> written, String value) {
        written.add(value);
        return value;
    }

    private static void awaitFailover(RunningNode survivor, RunningNode killed) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", survivor.kafkaServer()))) {
            Eventually.holds("the other nodes lead all partitions", WITHIN, () -> admin
                    .describeTopics(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition ->
                            partition.leader() != null && partition.leader().id() != killed.nodeId()));
        }
    }

    private List<String> readInKafkaGroup(RunningNode node) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "group.id",
                "readers",
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest");
        List<String> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            Eventually.holds("the group has read all records", WITHIN, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
                return read.size() >= records.size();
            });
        }
        return read;
    }

    private int countBySql(RunningNode node, String topic) throws SQLException {
        String url = "jdbc:postgresql://" + node.host() + ":" + port("--sql-port", node) + "/akkord?user=akkord";
        try (var connection = DriverManager.getConnection(url);
                ResultSet count = connection.createStatement().executeQuery("SELECT count(*) FROM " + topic)) {
            assertThat(count.next()).isTrue();
            return count.getInt(1);
        }
    }

    private MqttSocket connectDashboard(RunningNode node) {
        return MqttSocket.open(port("--mqtt-port", node))
                .connect(MqttSocket.client("dashboard").persistent());
    }

    private StompClient connectStomp(RunningNode node) {
        return StompClient.open(port("--stomp-port", node)).connect();
    }

    private int port(String flag, RunningNode node) {
        return firstPort + PORT_FLAGS.indexOf(flag) * NODES + node.nodeId() - 1;
    }
}
