package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.amqp.Rabbit;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One node with default settings, which two more join after it has queues and topics of its own. */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SafeDefaultsTest {

    private static final String STATE = "__mqtt_state";
    private static final String RETAINED = "__mqtt_retained";
    private static final int FIRST_AMQP = Ports.free();
    private static final int SECOND_AMQP = Ports.free();
    private static final int MQTT = Ports.free();
    private static final int STOMP = Ports.free();

    private static RunningCluster cluster;
    private static RunningNode first;
    private static ClusterContents contents;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = RunningCluster.start(
                folder, 1, "--amqp-port=" + FIRST_AMQP, "--mqtt-port=" + MQTT, "--stomp-port=" + STOMP);
        first = cluster.node(1);
        declareWithAMessage(FIRST_AMQP, "early");
        retain("ON");
        try (StompClient client = StompClient.open(STOMP).connect()) {
            client.send("/topic/news", "first");
        }
        first.run("topic", "create", "plain").succeeded();
        first.run("topic", "create", "single", "--replication-factor=1").succeeded();
        assertThat(first.run("cluster", "describe").succeeded().out()).doesNotContain("Warning");

        cluster.add("--amqp-port=" + SECOND_AMQP).begin("--join", first.clusterAddress());
        cluster.add().begin("--join", first.clusterAddress());
        cluster.others(first).forEach(RunningNode::awaitReady);
        contents = new ClusterContents(cluster.node(2).kafkaServer());
    }

    @AfterAll
    static void stop() {
        if (contents != null) contents.close();
        if (cluster != null) cluster.close();
    }

    @Test
    @Order(1)
    void topicsAndQueuesGainReplicasAndATopicThatAskedForOneGetsAWarning() throws Exception {
        for (String topic : List.of("plain", "early", STATE, RETAINED, "mqtt")) awaitThreeInSync(topic);

        assertThat(describe("single").partitions().get(0).replicas()).hasSize(1);
        Eventually.holds("only that topic is named", PATIENCE, () -> first.run("cluster", "describe")
                .out()
                .contains("Warning: 1 topic with one replica (single)"));
    }

    @Test
    @Order(2)
    void commandsHideInternalTopicsAndChangeThemOnlyWithTheOverride() {
        RunningNode node = cluster.node(2);
        assertThat(node.run("topic", "list").succeeded().out()).doesNotContain(STATE);
        assertThat(node.run("topic", "list", "--internal").succeeded().out()).contains(STATE);

        node.run("topic", "delete", STATE).refused("is internal", "__admin_client");
        node.run("x\n".getBytes(UTF_8), "produce", STATE).refused("is internal");
        node.run("topic", "alter", STATE, "--config=cleanup.policy=delete").refused("is internal");
        node.run("sql", "CREATE LIVE QUERY q INTO " + STATE + " AS SELECT 1 FROM plain")
                .refused("is internal");

        node.run("topic", "alter", STATE, "--config=segment.ms=86400000", "--client-id=__admin_client")
                .succeeded();
    }

    @Test
    @Order(3)
    void kafkasClientsSeeInternalTopicsMarkedAndCannotChangeThem() throws Exception {
        Admin admin = contents.admin;
        TopicDescription state = describe(STATE);
        assertThat(state.isInternal()).isTrue();
        assertThat(admin.listTopics().names().get()).contains("plain").doesNotContain(STATE, RETAINED);

        for (Future<Void> change : List.of(
                admin.deleteTopics(List.of(STATE)).all(),
                admin.deleteTopics(TopicCollection.ofTopicIds(List.of(state.topicId())))
                        .all(),
                admin.deleteRecords(Map.of(new TopicPartition(STATE, 0), RecordsToDelete.beforeOffset(-1)))
                        .all(),
                admin.createPartitions(Map.of(STATE, NewPartitions.increaseTo(20)))
                        .all(),
                set("cleanup.policy", "delete")))
            assertThatThrownBy(change::get).hasCauseInstanceOf(PolicyViolationException.class);
        try (KafkaProducer<String, String> producer = contents.producer()) {
            assertThatThrownBy(producer.send(new ProducerRecord<>(RETAINED, "lamp", "forged"))::get)
                    .hasCauseInstanceOf(InvalidTopicException.class);
        }
        set("leader.replication.throttled.replicas", "0:1").get();
    }

    /** MQTT's node forwards its writes to the new leader, which must not take them for a client's. */
    @Test
    @Order(4)
    void queuesAndRetainedMessagesOutliveTheNodeThatHadTheirOnlyReplica() throws Exception {
        declareWithAMessage(SECOND_AMQP, "late");
        assertThat(describe("late").partitions().get(0).replicas()).hasSize(3);
        for (String topic : List.of("early", STATE, RETAINED)) awaitThreeInSync(topic);

        Eventually.holds(
                "the journal has three voters",
                PATIENCE,
                () -> contents.admin
                                .describeMetadataQuorum()
                                .quorumInfo()
                                .get()
                                .voters()
                                .size()
                        == 3);
        first.stop();

        try (Connection connection = Rabbit.factory(SECOND_AMQP).newConnection()) {
            for (String queue : List.of("early", "late"))
                assertThat(Rabbit.consume(connection.createChannel(), queue, true)
                                .bodies(1))
                        .containsExactly("for " + queue);
        }
        first.restart();
        try (MqttSocket client = MqttSocket.open(MQTT).connect(MqttSocket.client("reader"))) {
            assertThat(client.subscribe("lamp", 1).payloads(1)).containsExactly("ON");
            retain("OFF");
            assertThat(client.payloads(1)).containsExactly("OFF");
        }
    }

    private static void declareWithAMessage(int port, String queue) throws Exception {
        try (Connection connection = Rabbit.factory(port).newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
            Rabbit.send(channel, "", queue, "for " + queue);
            channel.waitForConfirmsOrDie();
        }
    }

    private static void retain(String value) {
        try (MqttSocket client = MqttSocket.open(MQTT).connect(MqttSocket.client("lamp"))) {
            client.publish("lamp", value, 1, true).disconnect();
        }
    }

    private static Future<Void> set(String name, String value) {
        return contents.admin
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, STATE),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all();
    }

    private static void awaitThreeInSync(String topic) {
        Eventually.holds(topic + " has three replicas in sync", PATIENCE, () -> describe(topic).partitions().stream()
                .allMatch(partition -> partition.isr().size() == 3));
    }

    private static TopicDescription describe(String topic) throws Exception {
        return contents.admin
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic);
    }
}
