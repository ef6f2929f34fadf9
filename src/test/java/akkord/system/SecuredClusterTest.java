package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.security.SecuredSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that begin from nothing with TLS, logins and ACLs, inside and outside. */
@Tag("faults")
class SecuredClusterTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String TOPIC = "renewed";
    private static final int PARTITIONS = 6;
    private static final int RECORDS_MAX = 50_000;
    private static final String PADDING = " ".repeat(10_000);

    @TempDir
    Path folder;

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicBoolean writing = new AtomicBoolean(true);

    @Test
    void certificatesAreRenewedAndANodeIsKilledUnderLoadWhileAStrangerStaysOut() throws Exception {
        SecuredSettings secured = new SecuredSettings(folder);
        String file = secured.option(
                "listeners=MAIN://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
                "advertised.listeners=OUTSIDE://localhost:0",
                "listener.security.protocol.map=MAIN:SASL_SSL,OUTSIDE:SSL",
                "ssl.client.auth=required",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin;User:CN=writer,O=Tests");
        try (RunningCluster cluster = RunningCluster.at(inside(), folder, 3, file);
                Admin admin = Admin.create(secured.admin(cluster.node(2).kafkaServer()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
            Map<String, Object> outside = secured.certified(
                    SecuredSettings.listeners(admin, 2).get("OUTSIDE"),
                    secured.authority().issue("writer"));
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> write(outside), task -> new Thread(task, "load").start());
            try {
                awaitProgress(load);
                Files.copy(
                        secured.authority().issue("renewed").store(),
                        secured.keyStore(),
                        StandardCopyOption.REPLACE_EXISTING);
                for (RunningNode node : cluster.others())
                    Eventually.holds("the new certificate", PATIENCE, () -> secured.authority()
                            .subjectAt(node.kafkaServer())
                            .startsWith("CN=renewed"));
                awaitProgress(load);
                cluster.node(1).kill9();
                awaitProgress(load);
            } finally {
                writing.set(false);
            }
            load.join();
            cluster.node(1).restart();
            Eventually.holds(
                    "all replicas in sync",
                    PATIENCE,
                    () -> admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().stream()
                            .allMatch(partition -> partition.isr().size() == 3));
            assertThat(read(outside))
                    .isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());

            RunningNode stranger = cluster.add(file, "-Dakkord.cluster.secret=" + "another".repeat(5))
                    .begin("--join", cluster.node(2).clusterAddress());
            Eventually.holds(
                    "the refusal",
                    PATIENCE,
                    () -> stranger.timesLogged("does not have this node's akkord.cluster.secret") > 0);
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .doesNotContain(4);
        }
    }

    /** Nodes speak IPv6 among themselves, where this machine has it. */
    private static String inside() throws IOException {
        return NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null ? "127.0.0.1" : "::1";
    }

    private void write(Map<String, Object> client) {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; writing.get() && number < RECORDS_MAX; number = acknowledged.incrementAndGet())
                producer.send(new ProducerRecord<>(TOPIC, number % PARTITIONS, Integer.toString(number), PADDING))
                        .get();
        } catch (InterruptedException | ExecutionException failed) {
            throw new AssertionError(failed);
        }
    }

    private void awaitProgress(CompletableFuture<Void> load) {
        int wanted = acknowledged.get() + 10 * PARTITIONS;
        Eventually.holds("more records", PATIENCE, () -> acknowledged.get() >= wanted || load.isDone());
        assertThat(load).isNotDone();
    }

    private List<Integer> read(Map<String, Object> client) {
        Map<String, Object> member = new HashMap<>(client);
        member.putAll(Map.of("group.id", "readers", "auto.offset.reset", "earliest"));
        List<Integer> numbers = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            Eventually.holds("all records", PATIENCE, () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(one -> numbers.add(Integer.valueOf(one.key())));
                return numbers.size() >= acknowledged.get();
            });
        }
        return numbers.stream().sorted().toList();
    }
}
