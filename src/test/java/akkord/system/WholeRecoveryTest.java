package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import com.google.common.collect.ObjectArrays;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills a cluster through every protocol that writes, destroys it, and checks the same things after each of the three recoveries.
 * Each recovery is interrupted many times.
 * {@code -Dakkord.recovery.nodes=1} makes the cluster a single node.
 */
@Tag("faults")
class WholeRecoveryTest {

    private static final int NODES = Integer.getInteger("akkord.recovery.nodes", 3);
    private static final List<String> TOPICS = List.of("ledger", "jobs", "clicks", "__audit", "copied");
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    private static final String DEFINITIONS = """
            {"policies": [{"name": "short", "pattern": "^letters$", "definition": {"max-length": 77}}],
             "users": [{"name": "moved", "password_hash": "", "tags": ["policymaker"]}],
             "permissions": [{"user": "moved", "configure": "", "write": "", "read": "^letters"}]}""";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Map<String, Object> expected = new TreeMap<>();

    @Test
    void aBackupTheStoreAndAMirrorEachBringEverythingBack() throws Exception {
        String store = "-Dakkord.store.folder=" + Files.createDirectory(folder.resolve("store"));
        String backup = folder.resolve("backup").toString();
        LevelFourData.Doors doors = LevelFourData.Doors.free();
        try (RunningNode upstream = RunningNode.start(folder.resolve("upstream"));
                ClusterContents origin = new ClusterContents(upstream.kafkaServer())) {
            origin.create("copied", 2, Map.of());
            transfer(origin, "copied");
            try (RunningNode standby = RunningNode.start(folder.resolve("standby"), doors.withOptions())) {
                fillAndDestroy(store, backup, upstream, standby);
                check(standby, doors);
            }
            try (RunningNode node = RunningNode.start(folder.resolve("from-store"), doors.withOptions(store))) {
                assertThat(InterruptedCommand.run(node, "restore", "--from-store", "--replication-factor=1"))
                        .contains("with every record before");
                check(node, doors);
            }
            try (RunningNode node = RunningNode.start(folder.resolve("from-backup"), doors.withOptions());
                    ClusterContents restored = new ClusterContents(node.kafkaServer())) {
                InterruptedCommand.run(node, "restore", backup, "--security", "--replication-factor=1");
                check(node, doors);
                transfer(origin, "copied");
                run(node, "mirror", "resume", "upstream");
                Eventually.holds(
                        "the restored mirror goes on",
                        PATIENCE,
                        () -> restored.lines("copied").size() == 4);
                assertThat(restored.lines("copied")).isEqualTo(origin.lines("copied"));
            }
        }
    }

    private void fillAndDestroy(String store, String backup, RunningNode upstream, RunningNode standby)
            throws Exception {
        LevelFourData.Doors doors = LevelFourData.Doors.free();
        int stompPort = Ports.free();
        String[] options = {
            store,
            "-Dakkord.security.audit-topic=true",
            "-Dakkord.store.snapshot-interval=5s",
            "-Dakkord.store.upload-wait-max=1s",
            "-Dakkord.store.claim-interval=2s"
        };
        try (RunningCluster cluster = RunningCluster.start(
                        folder, 1, ObjectArrays.concat(doors.withOptions(options), "--stomp-port=" + stompPort));
                ClusterContents source = new ClusterContents(cluster.node(1).kafkaServer())) {
            RunningNode first = cluster.node(1);
            for (int more = 1; more < NODES; more++)
                cluster.add(LevelThreeData.withOptions(options)).begin("--join", first.clusterAddress());
            cluster.others(first).forEach(RunningNode::awaitReady);
            run(standby, "mirror", "create", "site", "--from", first.kafkaServer(), "--site", first.server());
            standby.run("mirror", "delete", "site").refused("snapshot of its site");
            run(first, "mirror", "create", "upstream", "--from", upstream.kafkaServer());
            standby.run("queue", "create", "billing").refused("stands by for another site");
            fillThroughKafka(source);
            new LevelThreeData(source).write();
            new LevelFourData(first, doors, source, "").write();
            fillThroughOtherDoors(first, doors.amqp(), stompPort);
            run(
                    first,
                    "queue",
                    "import",
                    Files.writeString(folder.resolve("definitions.json"), DEFINITIONS)
                            .toString());
            run(first, "queue", "alter", "letters", "--retry=7s");
            leaveARecordUnforwarded(first, doors.amqp());
            Eventually.holds(
                    "all records are there",
                    PATIENCE,
                    () -> source.lines("copied").size() == 2
                            && source.lines("ledger").size() == 2);
            Eventually.holds("the audit topic has the creation of ledger", PATIENCE, () -> !creationsOfLedger(source)
                    .isEmpty());
            expected.putAll(contents(source));

            run(first, "backup", backup);
            // A planned promotion waits for open transactions.
            try (var producer = source.producer("transactional.id", "accountants")) {
                producer.initTransactions();
            }
            awaitStore(cluster.others(), () -> cluster.controllerAt(first));
            assertThat(InterruptedCommand.run(standby, "mirror", "promote", "site"))
                    .contains("Nothing is missing. Checked:");
            run(standby, "mirror", "delete", "site");
            cluster.others().forEach(RunningNode::kill9);
        }
    }

    private static void fillThroughKafka(ClusterContents source) throws Exception {
        source.create("ledger", 2, Map.of("remote.storage.enable", "true"));
        source.create("jobs", 1, Map.of("retention.ms", "123456789", "flush.messages", "777"));
        transfer(source, "ledger");
        try (var producer = source.producer()) {
            for (String topic : List.of("jobs", "jobs", "jobs", "__audit"))
                producer.send(new ProducerRecord<>(topic, 0, "key", "value")).get();
        }
        source.admin
                .alterConsumerGroupOffsets(
                        "auditors", Map.of(new TopicPartition("ledger", 1), new OffsetAndMetadata(1, "note")))
                .all()
                .get();
        source.admin.alterShareGroupOffsets("workers", Map.of(JOBS, 2L)).all().get();
        source.admin
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        set("message.max.bytes", "2000000"),
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        set("share.auto.offset.reset", "earliest")))
                .all()
                .get();
    }

    private static List<AlterConfigOp> set(String name, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET));
    }

    private static void transfer(ClusterContents cluster, String topic) {
        try (var producer = cluster.producer("transactional.id", topic)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 0, "key", "debit"));
            producer.send(new ProducerRecord<>(topic, 1, "key", "credit"));
            producer.flush();
            producer.commitTransaction();
        }
    }

    private static void fillThroughOtherDoors(RunningNode node, int amqpPort, int stompPort) throws Exception {
        run(node, "topic", "create", "clicks");
        HttpRequest post = HttpRequest.newBuilder(URI.create("http://" + node.server() + "/topics/clicks"))
                .header("Content-Type", "application/vnd.kafka.json.v2+json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"records\":[{\"value\":1}]}"))
                .build();
        assertThat(HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()
                        .send(post, HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        try (Socket stomp = new Socket("127.0.0.1", stompPort)) {
            stomp.setSoTimeout((int) PATIENCE.toMillis());
            stomp.getOutputStream()
                    .write(
                            "CONNECT\naccept-version:1.2\nhost:/\n\n\0SEND\ndestination:/queue/letters\nreceipt:sent\n\nby STOMP\0"
                                    .getBytes(UTF_8));
            assertThat(new BufferedReader(new InputStreamReader(stomp.getInputStream(), UTF_8))
                            .lines()
                            .anyMatch(line -> line.endsWith("RECEIPT")))
                    .isTrue();
        }
        try (var jms = new JmsConnectionFactory("amqp://127.0.0.1:" + amqpPort).createContext()) {
            jms.createProducer().send(jms.createQueue("letters"), "by AMQP 1.0".getBytes(UTF_8));
        }
    }

    /** The second record of a bound topic waits, because its queue is full. */
    private static void leaveARecordUnforwarded(RunningNode node, int amqpPort) throws Exception {
        try (Connection connection = Rabbit.factory(amqpPort).newConnection()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("alarms", "fanout", true);
            channel.queueDeclare(
                    "pager", true, false, false, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
            channel.queueBind("pager", "alarms", "");
            node.run("before the binding".getBytes(UTF_8), "produce", "faults").succeeded();
            run(node, "exchange", "bind", "alarms", "--from-topic=faults");
            node.run("forwarded".getBytes(UTF_8), "produce", "faults").succeeded();
            Eventually.holds("the queue is full", PATIENCE, () -> channel.messageCount("pager") == 1);
            node.run("waiting".getBytes(UTF_8), "produce", "faults").succeeded();
        }
    }

    /** Waits as an operator would, until the metrics say that the store has everything up to now. */
    static void awaitStore(List<RunningNode> nodes, Supplier<RunningNode> controller) {
        long filledMillis = System.currentTimeMillis();
        for (RunningNode node : nodes)
            Eventually.holds(
                    "no record waits for its upload",
                    PATIENCE,
                    () -> metric(node, "akkord_store_waiting_records") == 0);
        Eventually.holds(
                "a new snapshot",
                PATIENCE,
                () -> System.currentTimeMillis() - filledMillis
                        > 1000 * metric(controller.get(), "akkord_store_snapshot_age_seconds"));
    }

    private static double metric(RunningNode node, String name) throws IOException {
        try (InputStream in =
                URI.create("http://" + node.server() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElse(Double.NaN);
        }
    }

    private static Map<String, Object> contents(ClusterContents cluster) throws Exception {
        Map<String, Object> contents = new TreeMap<>();
        for (String topic : TOPICS)
            contents.put(
                    topic,
                    cluster.records(topic).stream()
                            .map(record -> record.offset() + " " + ClusterContents.line(record))
                            .sorted()
                            .toList());
        contents.put("audit events", creationsOfLedger(cluster));
        contents.put("topics", cluster.admin.listTopics().names().get());
        contents.put("offsets", cluster.committed("auditors"));
        contents.put("settings of nodes", cluster.config(ConfigResource.Type.BROKER, ""));
        contents.put("settings of a group", cluster.config(ConfigResource.Type.GROUP, "workers"));
        Map<String, String> ofJobs = cluster.config(ConfigResource.Type.TOPIC, "jobs");
        contents.put("settings of a topic", List.of(ofJobs.get("retention.ms"), ofJobs.get("flush.messages")));
        return contents;
    }

    /** A set, because a write that is interrupted may be repeated. */
    private static Set<String> creationsOfLedger(ClusterContents cluster) {
        return cluster.values("__audit_log").stream()
                .filter(event -> event.contains("CreateTopics") && event.contains("name='ledger'"))
                .collect(Collectors.toSet());
    }

    private void check(RunningNode node, LevelFourData.Doors doors) throws Exception {
        try (ClusterContents restored = new ClusterContents(node.kafkaServer())) {
            assertThat(contents(restored)).containsExactlyInAnyOrderEntriesOf(expected);
            assertThat(restored.admin
                            .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                            .all()
                            .get()
                            .get("workers")
                            .get(JOBS)
                            .startOffset())
                    .isEqualTo(2);
            new LevelThreeData(restored).checkRestoredAndContinue();
            new LevelFourData(node, doors, restored, "").checkRestoredAndContinue();
        }
        try (Connection connection = Rabbit.factory(doors.amqp()).newConnection()) {
            Channel channel = connection.createChannel();
            Eventually.holds("the letters are ready", PATIENCE, () -> channel.messageCount("letters") == 2);
            assertThat(Rabbit.drain(channel, "letters")).containsExactly("by STOMP", "by AMQP 1.0");
            List<String> paged = new ArrayList<>();
            Eventually.holds(
                    "the bound topic is forwarded",
                    PATIENCE,
                    () -> paged.addAll(Rabbit.drain(channel, "pager")) && paged.size() >= 2);
            assertThat(paged).containsExactly("forwarded", "waiting");
        }
        assertThat(run(node, "queue", "describe", "letters")).contains("77 (by policy)", "7s");
        assertThat(run(node, "user", "list", "--output=json")).contains("policymaker", "^letters");
        assertThat(run(node, "mirror", "list")).containsPattern("upstream +paused");
    }

    private static String run(RunningNode node, String... arguments) {
        return node.run(arguments).succeeded().out();
    }
}
