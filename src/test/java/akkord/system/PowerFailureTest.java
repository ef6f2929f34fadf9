package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.http.Http;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with default settings lose their power while clients write through every door. Nothing that was confirmed is lost. */
@Tag("faults")
class PowerFailureTest {

    private static final long SEED = Long.getLong("akkord.faults.seed", new Random().nextLong());
    private static final int NODES = 3;
    private static final List<String> PORT_FLAGS = List.of("--mqtt-port", "--amqp-port", "--stomp-port");
    private static final Duration WITHIN = Duration.ofMinutes(4);

    private final Random random = new Random(SEED);
    private final int firstPort = Ports.freeInARow(NODES * PORT_FLAGS.size());
    private final List<LoopDisk> disks = new ArrayList<>();
    private final List<ConfirmedWrites> writes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @AfterEach
    void stop() {
        writes.forEach(ConfirmedWrites::close);
        disks.forEach(LoopDisk::close);
    }

    @Test
    void confirmedMessagesSurviveThePowerFailureOfOneNodeOfTheLastAndOfAll() throws Exception {
        System.out.println("-Dakkord.faults.seed=" + SEED);
        for (int node = 1; node <= NODES; node++) disks.add(new LoopDisk(folder.resolve("node-" + node)));
        try (RunningCluster cluster = RunningCluster.withPorts(PORT_FLAGS, folder, NODES, firstPort)) {
            cluster.node(1).run("topic", "create", "events", "--partitions=3").succeeded();
            cluster.node(1).run("topic", "create", "debits").succeeded();
            cluster.node(1).run("topic", "create", "credits").succeeded();
            startWrites(cluster);
            awaitProgress();

            RunningNode first = cluster.node(1 + random.nextInt(NODES));
            losePower(List.of(first));
            awaitProgress();
            // The two others have confirmed messages that the first lacks, and one of them is the last in sync.
            for (RunningNode next : cluster.others(first)) losePower(List.of(next));
            restart(cluster.others());
            awaitProgress();

            losePower(cluster.others());
            restart(cluster.others());
            awaitProgress();

            writes.forEach(ConfirmedWrites::close);
            checkWhatWasConfirmed(cluster.node(1));
        }
    }

    private void losePower(List<RunningNode> nodes) throws IOException {
        Pause.of(Duration.ofMillis(random.nextInt(1_000)));
        // A process that still ran would see its disk fail, and tell the others.
        for (RunningNode node : nodes) RunningCluster.signal(node, "STOP");
        for (RunningNode node : nodes) {
            LoopDisk disk = disks.get(node.nodeId() - 1);
            disk.losePower();
            node.kill9();
            disk.remount();
            NodeFiles.bootAnew(node);
        }
    }

    private static void restart(List<RunningNode> nodes) {
        nodes.forEach(RunningNode::begin);
        nodes.forEach(RunningNode::awaitReady);
    }

    private void awaitProgress() {
        for (ConfirmedWrites door : writes) door.awaitProgress(3, WITHIN);
    }

    private void startWrites(RunningCluster cluster) {
        Map<String, ConfirmedWrites.Connection> doors = Map.of(
                "kafka", PowerFailureTest::writeByKafka,
                "transaction", PowerFailureTest::writeTransactions,
                "grpc",
                        (node, each) -> each.writeEach(message -> node.run(message.getBytes(UTF_8), "produce", "events")
                                .succeeded()),
                "http",
                        (node, each) -> each.writeEach(message -> new Http(node.server())
                                .post("/topics/events", "{\"records\": [{\"value\": \"" + message + "\"}]}")
                                .succeeded()),
                "mqtt", this::writeByMqtt,
                "amqp", this::writeByAmqp,
                "jms", this::writeByJms,
                "stomp", this::writeByStomp);
        doors.forEach((door, connection) -> writes.add(new ConfirmedWrites(door, cluster, NODES, connection)));
    }

    private static void writeByKafka(RunningNode node, ConfirmedWrites each) throws Exception {
        KafkaProducer<String, String> kafka = producer(node, Map.of());
        try {
            each.writeEach(message ->
                    kafka.send(new ProducerRecord<>("events", message, message)).get());
        } finally {
            kafka.close(Duration.ZERO);
        }
    }

    private static void writeTransactions(RunningNode node, ConfirmedWrites each) throws Exception {
        KafkaProducer<String, String> kafka =
                producer(node, Map.of("transactional.id", "transfers", "transaction.timeout.ms", 10_000));
        try {
            kafka.initTransactions();
            each.writeEach(message -> {
                kafka.beginTransaction();
                kafka.send(new ProducerRecord<>("debits", message));
                kafka.send(new ProducerRecord<>("credits", message));
                kafka.commitTransaction();
            });
        } finally {
            kafka.close(Duration.ZERO);
        }
    }

    private static KafkaProducer<String, String> producer(RunningNode node, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "max.block.ms",
                10_000,
                "request.timeout.ms",
                5_000,
                "delivery.timeout.ms",
                10_000));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void writeByMqtt(RunningNode node, ConfirmedWrites each) throws Exception {
        try (MqttSocket device = MqttSocket.open(port("--mqtt-port", node))) {
            device.connect(MqttSocket.client("device"));
            each.writeEach(message -> device.publish("plant/state", message, 1, false));
        }
    }

    private void writeByAmqp(RunningNode node, ConfirmedWrites each) throws Exception {
        try (var connection = Rabbit.factory(port("--amqp-port", node)).newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("amqp", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.confirmSelect();
            each.writeEach(message -> {
                channel.basicPublish("", "amqp", MessageProperties.PERSISTENT_BASIC, message.getBytes(UTF_8));
                channel.waitForConfirmsOrDie(30_000);
            });
        }
    }

    private void writeByJms(RunningNode node, ConfirmedWrites each) throws Exception {
        try (JMSContext jms = Jms.factory("amqp://" + node.host() + ":" + port("--amqp-port", node))
                .createContext()) {
            each.writeEach(message -> jms.createProducer().send(jms.createQueue("jms"), message));
        }
    }

    private void writeByStomp(RunningNode node, ConfirmedWrites each) throws Exception {
        try (StompClient stomp = StompClient.open(port("--stomp-port", node))) {
            stomp.connect();
            each.writeEach(message -> stomp.send("/queue/stomp", message));
        }
    }

    private void checkWhatWasConfirmed(RunningNode node) throws Exception {
        Set<String> stored = ConcurrentHashMap.newKeySet();
        Stream.of("events", "mqtt", "debits").forEach(topic -> stored.addAll(readCommitted(node, topic)));
        try (var connection = Rabbit.factory(port("--amqp-port", node)).newConnection()) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("amqp", "jms", "stomp"))
                channel.basicConsume(
                        queue, true, (tag, message) -> stored.add(Rabbit.text(message.getBody())), tag -> {});
            for (ConfirmedWrites door : writes) {
                System.out.println(door.door + ": " + door.confirmed.size() + " messages confirmed");
                if (!List.of("amqp", "jms", "stomp").contains(door.door))
                    assertThat(stored).containsAll(door.confirmed);
                else
                    Eventually.holds(
                            "the queue " + door.door + " has every confirmed message",
                            WITHIN,
                            () -> stored.containsAll(door.confirmed));
            }
        }
        // The markers of the last transaction may still be on their way.
        Eventually.holds("no transaction is torn", WITHIN, () -> readCommitted(node, "debits")
                .equals(readCommitted(node, "credits")));
    }

    /** Reads up to the end that the topic has now, waiting for transactions that are open there. */
    private static Set<String> readCommitted(RunningNode node, String topic) {
        Set<String> values = new HashSet<>();
        try (var committed = consumer(node, "read_committed");
                var uncommitted = consumer(node, "read_uncommitted")) {
            List<TopicPartition> partitions = committed.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            committed.assign(partitions);
            committed.seekToBeginning(partitions);
            Eventually.holds(topic + " is read to its end", WITHIN, () -> {
                committed
                        .poll(Duration.ofMillis(200))
                        .forEach(record -> values.add(record.value().replace("\"", "")));
                return partitions.stream().allMatch(partition -> committed.position(partition) >= ends.get(partition));
            });
        }
        return values;
    }

    private static KafkaConsumer<String, String> consumer(RunningNode node, String isolation) {
        Map<String, Object> settings = Map.of("bootstrap.servers", node.kafkaServer(), "isolation.level", isolation);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private int port(String flag, RunningNode node) {
        return firstPort + PORT_FLAGS.indexOf(flag) * NODES + node.nodeId() - 1;
    }
}
