package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.amqp10.Jms;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Order by key on three nodes, with real clients. Each topic is read by the share group of its name. */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(Order.DEFAULT + 10)
class KeyOrderClusterTest {
    private static final Duration WITHIN = Duration.ofSeconds(120);
    private static final int KEYS = 12;
    private static final int NUMBERS_A_ROUND = 12;
    /** The value of records that compaction may remove. They have no number, but take their key's turn. */
    private static final String FILLER = "filler 0";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RunningCluster cluster;
    private static Admin admin;
    private static String kafka;
    private static String amqp;

    private int numbers;

    @BeforeAll
    static void start() throws IOException {
        int port = Ports.freeInARow(3);
        List<String> options = new ArrayList<>(TieredTopic.quickly());
        options.addAll(List.of(
                "-Dakkord.store.folder=" + Files.createDirectory(folder.resolve("store")),
                "-Dbroker.log.cleaner.backoff.ms=200",
                "-Dakkord.share.key-order-size-max=64KiB",
                "-Dakkord.queue.key-order-size-max=64KiB",
                "-Dakkord.share.snapshot-every=20"));
        cluster = RunningCluster.withPorts(List.of("--amqp-port"), folder, 3, port, options.toArray(String[]::new));
        kafka = cluster.others().stream().map(RunningNode::kafkaServer).collect(Collectors.joining(","));
        amqp = IntStream.range(port, port + 3)
                .mapToObj(each -> "amqp://127.0.0.1:" + each)
                .collect(Collectors.joining(",", "failover:(", ")"));
        admin = Admin.create(Map.of("bootstrap.servers", kafka));
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close(Duration.ZERO);
        if (cluster != null) cluster.close();
    }

    @Test
    void anOperatorSeesReleasesAndSkipsTheBlockedKeyOfAGroup() throws Exception {
        DeadLetterTopic.configure(admin, "bills", "share.delivery.count.limit", "2");
        run("group order bills --by key --at-delivery-limit hold");
        create("bills", Map.of());
        write("bills", 1_001, number -> number < 1_000 ? "ann" : "bob");
        try (AkkordClient client =
                        new AkkordClient(ServerAddress.parse(cluster.node(2).server()), WITHIN);
                QueueStream member = QueueStream.join(client, "bills", "bills", 10)) {
            assertThat(member.taken(2)).containsExactly("0:1", "1000:1");
            member.accept(1_000, 1_000);
            assertThat(run("key list --group bills").out())
                    .containsPattern("ann +bills +0 +0 +1,?000 +delivered +1 +\\w+s +\\S{8}");
            for (String action : List.of("release", "skip")) {
                member.release(0);
                assertThat(member.taken(1)).containsExactly("0:2");
                member.release(0);
                for (RunningNode node : cluster.others())
                    assertThat(node.run("key", "list", "--group", "bills").out())
                            .containsPattern("blocked +2");
                run("key " + action + " --group bills --topic bills --partition 0 --offset 0");
                assertThat(member.taken(1)).containsExactly(action.equals("skip") ? "1:1" : "0:1");
            }
            for (RunningNode node : cluster.others())
                assertThat(node.run("key skip --group bills --topic bills --all".split(" "))
                                .out())
                        .contains("Skipped 0");
        }
        assertThat(run("topic alter bills --partitions 2 --dry-run").err())
                .contains("share group bills reads this topic in the order");
    }

    @Test
    void anOperatorSeesReleasesAndSkipsTheBlockedKeyOfAQueue() throws Exception {
        run("queue create skipped");
        run(
                "queue create jobs --order-by header:customer --delivery-limit 1 --at-delivery-limit hold --dead-letter-queue skipped");
        write("jobs", 3, number -> number < 2 ? "ann" : "bob");
        try (Connection connection = Jms.started(Jms.factory(amqp).createConnection())) {
            Session session = connection.createSession(OrderedWorkers.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer jobs = session.createConsumer(session.createQueue("jobs"));
            Message first = Jms.next(jobs);
            assertThat(Jms.next(jobs).getStringProperty("customer")).isEqualTo("bob");
            for (String action : List.of("release", "skip")) {
                OrderedWorkers.release(first);
                for (RunningNode node : cluster.others())
                    Eventually.holds("ann is blocked", WITHIN, () -> node.run("key", "list", "--queue", "jobs")
                            .out()
                            .matches("(?s).*ann +jobs +0 +0 +2 +blocked +1 .*"));
                cluster.node(action.equals("skip") ? 2 : 3).run("key", action, "--queue", "jobs", "--offset", "0");
                first = Jms.next(jobs);
            }
            assertThat(run("key list --queue jobs").out()).containsPattern("ann +jobs +0 +1 +1 +delivered +1 ");
            assertThat(Jms.next(session.createConsumer(session.createQueue("skipped")))
                            .getStringProperty("customer"))
                    .isEqualTo("ann");
        }
    }

    @Test
    void aMemberGetsOnlyItsRecordsAndAFullKeeperSaysSo() throws Exception {
        create("hot", Map.of("message.timestamp.type", "LogAppendTime"));
        run("group order hot --by key");
        run("queue create many --order-by key");
        write("hot", 20_000, number -> "same");
        write("many", 3_000, number -> "key-" + number);
        try (var member = OrderedWorkers.member(kafka, "hot")) {
            List<ConsumerRecord<String, String>> got = new ArrayList<>();
            Eventually.holds("20 records", WITHIN, () -> {
                for (var record : member.poll(Duration.ofMillis(500))) {
                    assertThat(record.value()).isEqualTo("" + got.size()).isEqualTo("" + record.offset());
                    assertThat(record.timestampType().name).isEqualTo("LogAppendTime");
                    got.add(record);
                    member.acknowledge(record);
                }
                return got.size() >= 20;
            });
            double received = member.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("incoming-byte-total")
                            && !metric.metricName().tags().containsKey("node-id"))
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .sum();
            assertThat(received).as("far less than 20 stored batches of 16 KiB").isBetween(1.0, 50_000.0);
            for (String owner : List.of("--group hot", "--queue many"))
                Eventually.holds(owner + " is full", WITHIN, () -> run("key list --limit 1 " + owner)
                        .err()
                        .contains("has stopped"));
        }
        for (String line : List.of("group hot has stopped reading ahead", "queue many has stopped reading ahead"))
            Eventually.holds(
                    line, WITHIN, () -> cluster.others().stream().anyMatch(node -> node.timesLogged(line) > 0));
    }

    @ParameterizedTest
    @CsvSource({
        "queue create q --order-by key --max-priority 5, max-priority contradicts order-by",
        "queue create q --order-by key --temporary, need a durable queue",
        "queue create q --order-by none --at-delivery-limit hold, needs an order-by",
        "queue create q --order-by header:, header:NAME",
        "group order g --by value, header:NAME",
        "group order g --by none --at-delivery-limit hold, needs ordered keys",
        "group order g --by key --at-delivery-limit drop, dead-letter",
        "key list, --queue=QUEUE",
        "key list --queue absent, no durable queue",
        "key skip --group g --offset 1, needs --topic",
        "key skip --group g --topic t --partition 0 --offset 1, No record blocks"
    })
    void badInputIsRefused(String command, String why) {
        Akkord.Outcome outcome = cluster.node(1).run(command.split(" "));
        assertThat(outcome.exitCode()).isPositive();
        assertThat(outcome.err()).contains(why);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void noRecordBeginsBeforeItsPredecessorWasAcceptedWhileWorkersAndNodesAreKilled() throws Exception {
        prepareTopics();
        Path events = Files.createFile(folder.resolve("events"));
        Process mortal = MemberProcess.start(OrderedWorkers.class, kafka, amqp, events.toString());
        Akkord.drained(mortal.getInputStream());
        OrderedWorkers workers = null;
        try {
            awaitAccepted(events, 1, 2);
            workers = new OrderedWorkers(kafka, amqp, events);
            writeRound();
            mortal.destroyForcibly().waitFor();
            RunningNode first = cluster.node(1);
            awaitAccepted(events, 1, numbers - NUMBERS_A_ROUND);
            writeRound();
            first.kill9();
            awaitAccepted(events, KEYS, numbers - 1);
            if (!Boolean.getBoolean("akkord.key-order.second-kill")) return;
            first.begin();
            first.awaitReady();
            Eventually.holds(
                    "all replicas are in sync",
                    WITHIN,
                    () -> admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values().stream()
                            .allMatch(topic -> topic.partitions().get(0).isr().size() == 3));
            writeRound();
            cluster.node(2).kill9();
            awaitAccepted(events, KEYS, numbers - 1);
        } finally {
            mortal.destroyForcibly();
            if (workers != null) workers.close();
        }
    }

    /** Writes the first round, and waits until parts of it are compacted, and only in the object store. */
    private void prepareTopics() throws Exception {
        Map<String, Map<String, String>> settings = Map.of(
                "compacted",
                        Map.of(
                                "cleanup.policy",
                                "compact",
                                "segment.bytes",
                                "1048576",
                                "min.cleanable.dirty.ratio",
                                "0.01"),
                "tiered",
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "segment.bytes",
                                "1048576",
                                "local.retention.bytes",
                                "0"));
        for (String topic : OrderedWorkers.TOPICS) {
            create(topic, settings.getOrDefault(topic, Map.of()));
            DeadLetterTopic.configure(admin, topic, "share.isolation.level", "read_committed");
            DeadLetterTopic.configure(admin, topic, "share.delivery.count.limit", "10", "akkord.share.retry.ms", "0");
            DeadLetterTopic.configure(admin, topic, "share.record.lock.duration.ms", "15000");
            DeadLetterTopic.configure(
                    admin, topic, "akkord.share.order.by", topic.equals("compacted") ? "header:customer" : "key");
        }
        DeadLetterTopic.configure(admin, "plain", "akkord.share.retry.ms", "50");
        run("policy set groups ^queue- akkord-order-by=message-group");
        for (String queue : OrderedWorkers.QUEUES) run("queue create " + queue);
        writeRound();
        new TieredTopic(kafka, admin, "tiered").awaitRemoteBelow(50);
        try (var reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafka), new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(new TopicPartition("compacted", 0)));
            Eventually.holds("compaction has removed the first record", WITHIN, () -> {
                reader.seekToBeginning(reader.assignment());
                return reader.poll(Duration.ofSeconds(5)).iterator().next().offset() > 0;
            });
        }
    }

    /** Each value is {@code TOPIC/KEY NUMBER}. */
    private void writeRound() throws Exception {
        try (var plain = producer(Map.of());
                var compressing = producer(Map.of(
                        "compression.type",
                        List.of("zstd", "lz4", "gzip", "snappy").get(numbers / NUMBERS_A_ROUND),
                        "linger.ms",
                        60_000));
                var transactional = producer(Map.of("transactional.id", "writer"));
                Connection connection = Jms.factory(amqp).createConnection()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer jms = session.createProducer(null);
            transactional.initTransactions();
            transactional.beginTransaction();
            forEachOfRound((key, number) -> transactional.send(record("transactions", key, key, "aborted 1")));
            transactional.flush();
            transactional.abortTransaction();
            transactional.beginTransaction();
            forEachOfRound((key, number) -> {
                String value = "/" + key + " " + number;
                for (String queue : OrderedWorkers.QUEUES) {
                    Message message = session.createTextMessage(queue + value);
                    message.setStringProperty("JMSXGroupID", key);
                    jms.send(session.createQueue(queue), message);
                }
                transactional.send(record("transactions", key, key, "transactions" + value));
            });
            forEachOfRound((key, number) -> {
                String value = "/" + key + " " + number;
                compressing.send(record("compressed", key, key, "compressed" + value));
                plain.send(record("plain", key, key, "plain" + value));
                plain.send(record("tiered", key, key, "tiered" + value + " ".repeat(10_000)));
                if (number % 3 == 0) plain.send(record("compacted", "filler", key, FILLER + " ".repeat(30_000)));
                plain.send(record("compacted", value, key, "compacted" + value));
            });
            transactional.flush();
            transactional.commitTransaction();
            session.commit();
        }
        numbers += NUMBERS_A_ROUND;
    }

    private interface Write {
        void run(String key, int number) throws JMSException;
    }

    private void forEachOfRound(Write write) throws JMSException {
        for (int number = numbers; number < numbers + NUMBERS_A_ROUND; number++)
            for (int key = 0; key < KEYS; key++) write.run("k" + key, number);
    }

    /** Checks the order, until so many keys of every topic and queue have been accepted up to this number. */
    private static void awaitAccepted(Path events, int keys, int number) {
        Eventually.holds("number " + number + " is accepted", WITHIN, () -> {
            Map<String, Integer> accepted = check(Files.readString(events));
            for (List<String> names : List.of(OrderedWorkers.TOPICS, OrderedWorkers.QUEUES))
                for (String name : names)
                    if (IntStream.range(0, KEYS)
                                    .filter(key -> accepted.getOrDefault(name + "/k" + key, -1) >= number)
                                    .count()
                            < keys) throw new IllegalStateException(name + " is behind");
            return true;
        });
    }

    /** Returns each key's highest accepted number. */
    private static Map<String, Integer> check(String events) {
        Map<String, Integer> accepted = new HashMap<>();
        events.substring(0, events.lastIndexOf('\n') + 1).lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            int number = Integer.parseInt(words[2]);
            if (words[0].equals("accept")) accepted.merge(words[1], number, Math::max);
            else if (number > accepted.getOrDefault(words[1], -1) + 1)
                throw new AssertionError("before its predecessor was accepted: " + line);
        });
        return accepted;
    }

    /** Returns when every node knows the topic, and so also the earlier settings of groups. */
    private static void create(String topic, Map<String, String> settings) throws Exception {
        DeadLetterTopic.configure(admin, topic, "share.auto.offset.reset", "earliest");
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 3).configs(settings)))
                .all()
                .get();
    }

    private static void write(String topic, int count, IntFunction<String> key) {
        try (var producer = producer(Map.of("linger.ms", 1_000))) {
            for (int number = 0; number < count; number++)
                producer.send(record(topic, key.apply(number), key.apply(number), "" + number));
        }
    }

    private static ProducerRecord<String, String> record(String topic, String key, String customer, String value) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, key, value);
        record.headers().add("customer", customer.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", kafka);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static Akkord.Outcome run(String command) {
        Akkord.Outcome outcome = cluster.node(1).run(command.split(" "));
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome;
    }
}
