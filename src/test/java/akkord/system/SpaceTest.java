package akkord.system;

import static akkord.system.SpaceClients.Protocol.AMQP;
import static akkord.system.SpaceClients.Protocol.JMS;
import static akkord.system.SpaceClients.Protocol.MQTT;
import static akkord.system.SpaceClients.Protocol.STOMP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.SpaceClients.Got;
import akkord.system.SpaceClients.Protocol;
import akkord.system.SpaceClients.Reader;
import akkord.system.SpaceClients.Writer;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.MqttSocket;
import akkord.system.security.SecuredSettings;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import jakarta.jms.BytesMessage;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every protocol's publishers with every protocol's subscribers, on three nodes with logins and ACLs. The cluster begins with separate
 * spaces, as after an upgrade. To show that a message does not come, or comes once, a test publishes a later one, which must come next.
 */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpaceTest {
    private static final int FIRST_PORT = Ports.freeInARow(9);
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final String ROOT = "root";
    private static final List<Protocol> ALL = List.of(Protocol.values());

    private static RunningCluster cluster;
    private static Admin admin;
    private static Map<String, Object> kafka;

    private final SpaceClients clients = new SpaceClients(FIRST_PORT);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        SpaceClients ports = new SpaceClients(FIRST_PORT);
        cluster = RunningCluster.withOptions(folder, 3, node -> new String[] {
            // Node 3 serves the space without an MQTT port.
            node == 3
                    ? "-Dbroker.num.partitions=1"
                    : "--mqtt-listeners=SASL_PLAINTEXT://127.0.0.1:" + ports.port(MQTT, node),
            "--amqp-listeners=SASL_PLAINTEXT://127.0.0.1:" + ports.port(AMQP, node),
            "--stomp-listeners=SASL_PLAINTEXT://127.0.0.1:" + ports.port(STOMP, node),
            "-Dakkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET,
            "-Dbroker.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512",
            "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "-Dbroker.super.users=User:ANONYMOUS;User:" + ROOT,
            // The clients do not reconnect, so a node that pauses must not count as failed.
            "-Dakkord.failover.grace=8s",
            "-Dbroker.space.joined=false"
        });
        kafka = Map.of("bootstrap.servers", cluster.node(2).kafkaServer());
        admin = Admin.create(kafka);
        for (String user : List.of(ROOT, "device", "reader", "writer"))
            SecuredSettings.addUser(admin, user, SpaceClients.PASSWORD);
        run("user", "group", "add", "fleet", "device");
        run("acl", "allow", "*", "create,read", "--topic", "amq.gen-*");
        run("acl", "allow", "reader", "read", "--topic", "amq.topic");
        run("acl", "allow", "writer", "write", "--topic", "mqtt");
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close();
        if (cluster != null) cluster.close();
    }

    @AfterEach
    void disconnect() throws Exception {
        clients.close();
    }

    @Test
    @Order(1)
    void theSpacesStaySeparateUntilOneCommandJoinsThem() throws Exception {
        // Node 1 is the first to use exchanges, and so forwards until the last test kills it.
        Reader bound = clients.subscriber(AMQP, 1, ROOT, "old.*", "");
        StompClient browser = clients.stomp(1, ROOT).subscribe("/topic/old.*");
        clients.stomp(1, ROOT).subscribe("/topic/old.*", "durable:true").call("DISCONNECT");
        Reader device = clients.subscriber(MQTT, 2, ROOT, "old.*", "");
        Writer mqtt = clients.writer(MQTT, 1, ROOT);
        Writer amqp = clients.writer(AMQP, 1, ROOT);
        mqtt.send("old.1", "MQTT before");
        amqp.send("old.1", "AMQP before");
        assertThat(browser.bodies(1)).containsExactly("AMQP before");

        assertThat(run("space", "join")).contains("Joined");

        mqtt.send("old.1", "MQTT after");
        assertThat(bound.bodies(2)).containsExactly("AMQP before", "MQTT after");
        amqp.send("old.1", "AMQP after");
        assertThat(device.bodies(3)).containsExactly("MQTT before", "MQTT after", "AMQP after");
        if (browser.next().command().equals("MESSAGE"))
            assertThat(browser.next().command()).isEqualTo("ERROR");
        StompClient returned = clients.stomp(1, ROOT).subscribe("/topic/old.*", "durable:true");
        assertThat(returned.bodies(2)).containsExactly("AMQP before", "AMQP after");
        returned.call("UNSUBSCRIBE", "id:s", "durable:true");
        admin.deleteTopics(List.of("amq.topic")).all().get();
    }

    @Test
    void everyPublisherReachesEverySubscriberOnceAndIsOneRecord() throws Exception {
        Map<String, Reader> readers = new LinkedHashMap<>();
        for (Protocol each : ALL) {
            readers.put(each.name(), clients.subscriber(each, each == MQTT ? 2 : 3, ROOT, "sensors.*.temp", ""));
            readers.put("durable " + each, clients.subscriber(each, 1, ROOT, "sensors.#", "sensors"));
        }
        Map<String, Writer> writers = writers(2);
        for (var writer : writers.entrySet()) {
            String key = "sensors." + writer.getKey() + ".temp";
            writer.getValue().send(key, "21.5");
            for (var reader : readers.entrySet()) {
                Got got = reader.getValue().next();
                assertThat(got)
                        .as("%s to %s", writer.getKey(), reader.getKey())
                        .isEqualTo(
                                new Got(key, "21.5", "C", writer.getKey().equals("JMS") ? got.type() : "text/plain"));
            }
        }
        clients.mqtt(1, ROOT, MqttSocket.client("").version3()).publish("sensors/17/temp", "text without a type");
        for (Reader reader : readers.values()) assertThat(reader.next().body()).isEqualTo("text without a type");

        assertThat(keysInTheLog("sensors/"))
                .hasSize(writers.size() + 1)
                .doesNotHaveDuplicates()
                .contains("sensors/JMS/temp");
    }

    @Test
    void separatorsAreSwappedAndOnlyTextIsATextMessage() throws Exception {
        Session session = clients.jms(3, ROOT);
        MessageConsumer consumer = session.createConsumer(session.createTopic("files.a/png"));
        MqttSocket device = clients.mqtt(1, ROOT, MqttSocket.client("")).subscribe("files/+", 1);
        StompClient browser = clients.stomp(3, ROOT).subscribe("/topic/files.*", "ack:client");

        device.publish("files/a.png", "\0\1");
        assertThat(Jms.next(consumer)).isInstanceOf(BytesMessage.class);
        assertThat(browser.nack(browser.message()).message().header("destination"))
                .isEqualTo("/topic/files.a/png");
        Jms.send(session, session.createTopic("files.b/txt"), "words");
        assertThat(device.take(2))
                .extracting(message -> message.topic + message.property(0x01))
                .containsExactly("files/a.png", "files/b.txt1");
    }

    @Test
    void aCommitHasItsRecordsOrNoneAndMandatoryAsksForAQueue() throws Exception {
        Reader device = clients.subscriber(MQTT, 2, ROOT, "tx.#", "");
        Channel channel = clients.amqp(3, ROOT);
        CompletableFuture<String> returned = new CompletableFuture<>();
        channel.addReturnListener(message -> returned.complete(message.getRoutingKey()));
        channel.queueDeclare("tx", true, false, false, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        channel.queueBind("tx", "amq.topic", "tx.bound");
        channel.txSelect();
        Rabbit.send(channel, "amq.topic", "tx.bound", "rolled back");
        channel.txRollback();
        for (String key : List.of("tx.bound", "tx.unbound"))
            channel.basicPublish("amq.topic", key, true, null, key.getBytes(UTF_8));
        channel.txCommit();
        Rabbit.send(channel, "amq.topic", "tx.bound", "refused");
        assertThatThrownBy(channel::txCommit).hasStackTraceContaining("full");
        clients.stomp(3, ROOT)
                .call("BEGIN", "transaction:t")
                .send("/topic/tx.end", "end", "transaction:t")
                .call("COMMIT", "transaction:t");

        assertThat(returned).isCompletedWithValue("tx.unbound");
        assertThat(device.bodies(3)).containsExactly("tx.bound", "tx.unbound", "end");
        assertThat(Rabbit.drain(clients.amqp(3, ROOT), "tx")).containsExactly("tx.bound");
    }

    @Test
    void rulesAndAclsGiveTheSameRightsAtEveryDoor() throws Exception {
        run("space", "rule", "allow", "own/%u/#", "--for-group", "fleet");
        run("space", "rule", "deny", "own/+/secret", "--for-user", "reader");
        for (Protocol each : ALL) {
            int node = each == MQTT ? 2 : 3;
            Reader byRule = clients.subscriber(each, node, "device", "own.device.#", "");
            Reader byAcl = clients.subscriber(each, node, "reader", "own.*.state", "");
            assertRefused(() -> clients.writer(each, node, "device").send("own.other.state", "forged"));
            assertRefused(() -> clients.writer(each, node, "reader").send("own.device.state", "forged"));
            assertRefused(() -> clients.subscriber(each, node, "device", "own.#", ""));
            assertRefused(() -> clients.subscriber(each, node, "writer", "own.*.state", ""));
            assertRefused(() -> clients.subscriber(each, node, "reader", "own.device.secret", ""));
            assertThatThrownBy(() -> clients.stream(each, node, "device", "mqtt", "first"));
            for (String user : List.of("device", "writer")) {
                clients.writer(each, node, user).send("own.device.state", user);
                assertThat(List.of(byRule.next().body(), byAcl.next().body()))
                        .as("%s", each)
                        .containsOnly(user);
            }
            clients.close();
        }

        for (Protocol each : List.of(AMQP, JMS))
            assertRefused(() -> clients.subscriber(each, 3, "reader", "own.#", ""));
        List<Reader> wide = List.of(
                clients.subscriber(MQTT, 2, "reader", "own.#", ""),
                clients.subscriber(STOMP, 3, "reader", "own.#", ""));
        Writer writer = clients.writer(JMS, 1, ROOT);
        writer.send("own.device.secret", "secret");
        writer.send("own.device.state", "open");
        for (Reader reader : wide) assertThat(reader.next().body()).isEqualTo("open");
    }

    @Test
    void everyProtocolReadsAPlainTopicFromAnOffsetOrATime() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3))).all().get();
        Instant first = Instant.ofEpochSecond(Instant.now().getEpochSecond()).minus(Duration.ofHours(8));
        KafkaProducer<String, String> producer = producer();
        for (int number = 0; number < 4; number++)
            producer.send(new ProducerRecord<>(
                            "orders",
                            0,
                            first.plus(Duration.ofHours(2L * number)).toEpochMilli(),
                            "k" + number,
                            "" + number))
                    .get();
        Map<Reader, Integer> starts = new LinkedHashMap<>();
        for (Protocol each : ALL) {
            for (var start : Map.of(
                            "first", 0, "1", 1, first.plusSeconds(1).toString(), 1, "5h", 2, "last", 3, "next", 4)
                    .entrySet()) starts.put(clients.stream(each, 2, ROOT, "orders", start.getKey()), start.getValue());
            assertThatThrownBy(() -> clients.stream(each, 2, ROOT, "orders", "soon"))
                    .hasStackTraceContaining("a stream's offset is");
        }
        starts.put(
                SpaceClients.reader(
                        clients.amqp(1, ROOT), "orders", Map.of("x-stream-offset", Date.from(first.plusSeconds(1)))),
                1);
        producer.send(new ProducerRecord<>("orders", "4")).get();

        List<String> all = List.of("0", "1", "2", "3", "4");
        for (var reader : starts.entrySet())
            assertThat(reader.getKey().bodies(5 - reader.getValue())).isEqualTo(all.subList(reader.getValue(), 5));
        Session session = clients.jms(1, ROOT);
        assertThat(Jms.available(session.createConsumer(session.createQueue("/log/orders?offset=first"))))
                .isEqualTo(all);

        MqttSocket device =
                clients.mqtt(1, ROOT, MqttSocket.client("till").persistent()).subscribe("$log/orders@first/+", 1);
        assertThat(device.take(2).get(1).topic).isEqualTo("$log/orders@first/k1");
        device.disconnect();
        assertThat(clients.mqtt(2, ROOT, MqttSocket.client("till").persistent()).payloads(2))
                .containsExactly("2", "3");
    }

    @Test
    void anAmqpClientDeclaresBindsAndFillsAStream() throws Exception {
        Channel channel = clients.amqp(1, ROOT);
        channel.confirmSelect();
        for (int time = 0; time < 2; time++)
            channel.queueDeclare("events", true, false, false, Map.of("x-queue-type", "stream", "x-max-age", "7D"));
        channel.queueDeclarePassive("events");
        channel.queueBind("events", "amq.fanout", "");
        Session session = clients.jms(2, ROOT);
        MessageConsumer byName = session.createConsumer(session.createQueue("events"));
        Rabbit.Inbox inbox = Rabbit.consume(channel, "events", false);
        Rabbit.send(channel, "", "events", "direct");
        Rabbit.send(channel, "amq.fanout", "", "bound");
        channel.waitForConfirmsOrDie(WITHIN.toMillis());

        assertThat(Jms.texts(byName, 2)).containsExactly("direct", "bound");
        assertThat(inbox.bodies(2)).containsExactly("direct", "bound");
        channel.basicNack(2, false, true);
        assertThat(inbox.next().getProperties().getHeaders()).containsEntry("x-stream-offset", 1L);
        admin.deleteTopics(List.of("events")).all().get();
        assertThat(inbox.cancelled()).succeedsWithin(WITHIN);
    }

    /** The queue `full` takes two messages, so it has its own position at the forwarder that is killed. */
    @Test
    @Order(Integer.MAX_VALUE)
    void throughAFailoverEverySubscriberGetsEachPublishersMessagesOnceAndInOrder() throws Exception {
        Channel channel = clients.amqp(3, ROOT);
        channel.queueDeclare("full", true, false, false, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        channel.queueBind("full", "amq.topic", "plant.MQTT");
        List<Reader> readers = new ArrayList<>();
        for (Protocol each : ALL)
            for (String durable : List.of("", "plant"))
                readers.add(clients.subscriber(each, 2, ROOT, "plant.*", durable));
        Map<String, Writer> writers = writers(3);
        Eventually.holds(
                "node 1 may go",
                WITHIN,
                () -> cluster.node(2).run("cluster", "can-stop", "1").exitCode() == 0);

        List<String> numbers = IntStream.range(0, 8).mapToObj(Integer::toString).toList();
        for (String number : numbers) {
            if (number.equals("4")) cluster.node(1).kill9();
            for (var writer : writers.entrySet()) writer.getValue().send("plant." + writer.getKey(), number);
        }

        for (Reader reader : readers) {
            Map<String, List<String>> byKey = new TreeMap<>();
            for (int count = 0; count < writers.size() * numbers.size(); count++) {
                Got got = reader.next();
                byKey.computeIfAbsent(got.key(), key -> new ArrayList<>()).add(got.body());
            }
            assertThat(byKey.values())
                    .as("reader %d: %s", readers.indexOf(reader), byKey)
                    .containsOnly(numbers);
        }
        assertThat(Rabbit.consume(channel, "full", true).bodies(numbers.size())).isEqualTo(numbers);
        assertThat(keysInTheLog("plant/")).hasSize(writers.size() * numbers.size());
    }

    private Map<String, Writer> writers(int node) throws Exception {
        Map<String, Writer> writers = new LinkedHashMap<>();
        for (Protocol each : ALL) writers.put(each.name(), clients.writer(each, each == MQTT ? 2 : node, ROOT));
        KafkaProducer<String, String> producer = producer();
        writers.put("Kafka", (key, body) -> {
            ProducerRecord<String, String> record = new ProducerRecord<>("mqtt", key.replace('.', '/'), body);
            record.headers().add("unit", "C".getBytes(UTF_8)).add("content-type", "text/plain".getBytes(UTF_8));
            producer.send(record).get();
        });
        return writers;
    }

    private KafkaProducer<String, String> producer() {
        return clients.closing(new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer()));
    }

    private static List<String> keysInTheLog(String prefix) {
        List<String> keys = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(number -> new TopicPartition("mqtt", number))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Eventually.holds("the log is read", WITHIN, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return keys.stream().filter(key -> key.startsWith(prefix)).toList();
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call).hasStackTraceContaining("not authorized");
    }

    private static String run(String... arguments) {
        return cluster.node(3).run(arguments).succeeded().out();
    }
}
