package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of docs/guides/security.md as they stand there. Each user can then do its job with a real client, and no more. */
@Tag("faults")
class LeastRightsTest {

    private static final int AMQP_PORT = Ports.free();
    private static final int MQTT_PORT = Ports.free();
    private static final int SQL_PORT = Ports.free();

    @TempDir
    static Path folder;

    private static SecureNode secured;

    @BeforeAll
    static void followTheRecipes() throws IOException {
        secured = SecureNode.start(
                folder, "--amqp-port=" + AMQP_PORT, "--mqtt-port=" + MQTT_PORT, "--sql-port=" + SQL_PORT);
        List<String> commands = Files.readAllLines(Akkord.home().resolve("docs/guides/security.md")).stream()
                .dropWhile(line -> !line.equals("## Recipes with least rights"))
                .filter(line -> line.startsWith("akkord "))
                .toList();
        assertThat(commands).isNotEmpty();
        for (String command : commands)
            secured.run(
                            "admin",
                            "",
                            Stream.of(command.split(" "))
                                    .skip(1)
                                    .map(word -> word.replace("'", "").replace("secure/", secured.secure() + "/"))
                                    .toList())
                    .succeeded();
    }

    @AfterAll
    static void stop() {
        if (secured != null) secured.close();
    }

    @Test
    void theKafkaApplicationTurnsAnOrderIntoAnInvoiceInATransaction() throws Exception {
        secured.run("admin", "tea", List.of("produce", "orders")).succeeded();
        try (ClusterContents billing = secured.kafka("billing");
                KafkaConsumer<String, String> consumer = billing.consumer(
                        "group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", "false");
                KafkaProducer<String, String> producer = billing.producer("transactional.id", "billing-1");
                KafkaProducer<String, String> plain = billing.producer()) {
            consumer.subscribe(List.of("orders"));
            List<ConsumerRecord<String, String>> orders = new ArrayList<>();
            Eventually.holds("the order arrives", ClusterContents.PATIENCE, () -> {
                consumer.poll(ClusterContents.POLL).forEach(orders::add);
                return !orders.isEmpty();
            });
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(
                    new ProducerRecord<>("invoices", "for " + orders.get(0).value()));
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)), consumer.groupMetadata());
            producer.commitTransaction();
            plain.send(new ProducerRecord<>("invoices", "without a transaction"))
                    .get();

            assertThat(billing.admin.listTopics().names().get()).containsExactlyInAnyOrder("orders", "invoices");
            assertThatThrownBy(() ->
                            plain.send(new ProducerRecord<>("orders", "forged")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        Eventually.holds("both invoices can be read", ClusterContents.PATIENCE, () -> secured.as(
                        "admin", "consume invoices --from-beginning")
                .succeeded()
                .out()
                .equals("for tea\nwithout a transaction\n"));
        secured.as("billing", "consume invoices").refused("READ");
    }

    @Test
    void theCeleryWorkerRunsTasksInItsVirtualHost() {
        Debian.needs("python3-celery", "/usr/lib/python3/dist-packages/celery/__init__.py");
        ProcessBuilder celery = new ProcessBuilder("/usr/bin/python3", "-B", "secured_tasks.py")
                .directory(Akkord.home().resolve("src/test/clients/amqp").toFile());
        celery.environment()
                .put("BROKER", "amqp://worker:" + secured.password("worker") + "@localhost:" + AMQP_PORT + "/tasks");
        celery.environment().put("AUTHORITY", secured.authority());

        Ran ran = Ran.of(celery).succeeded();

        assertThat(ran.out() + ran.err()).doesNotContain("ACCESS_REFUSED");
        secured.as("worker", "consume orders").refused("not authorized");
    }

    @Test
    void theDevicePublishesItsOwnReadingsAndTheDashboardOnlyReadsThem() {
        Debian.needs("mosquitto-clients", "/usr/bin/mosquitto_pub");
        Debian.needs("postgresql-client", "/usr/bin/psql");
        mosquitto("pub", "meter-17", "-t", "meters/meter-17/power", "-m", "{\"watts\":230}")
                .succeeded();
        for (String foreign : List.of("meters/meter-18/power", "meters/meter-17/command"))
            assertThat(mosquitto("pub", "meter-17", "-t", foreign, "-m", "{\"watts\":1}")
                            .err())
                    .contains("Not authorized");
        assertThat(mosquitto("sub", "meter-17", "-t", "meters/#", "-E").err()).contains("denied");
        secured.as("meter-17", "consume meters").refused("not authorized");

        assertThat(psql("SELECT sum(watts) FROM meters").succeeded().out()).isEqualTo("230\n");
        assertThat(psql("SELECT * FROM orders").exitCode()).isNotZero();
        assertThat(curl("dashboard", "/topics/meters/partitions/0/events/0")
                        .succeeded()
                        .out())
                .contains("230");
        secured.run("dashboard", "forged", List.of("produce", "meters")).refused("WRITE");

        mosquitto("pub", "admin", "-t", "meters/meter-17/command", "-r", "-m", "{\"do\":\"reboot\"}")
                .succeeded();
        assertThat(mosquitto("sub", "meter-17", "-t", "meters/meter-17/command", "-C", "1")
                        .succeeded()
                        .out())
                .contains("reboot");
    }

    @Test
    void prometheusReadsMetricsButNoRecord() {
        assertThat(curl("prometheus", "/metrics").succeeded().out()).contains("akkord_");
        secured.as("prometheus", "consume orders").refused("READ");
    }

    private static Ran mosquitto(String program, String user, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/mosquitto_" + program,
                "-V",
                "5",
                "-q",
                "1",
                "-p",
                "" + MQTT_PORT,
                "--cafile",
                secured.authority(),
                "-u",
                user,
                "-P",
                secured.password(user)));
        command.addAll(List.of(arguments));
        return Ran.of(new ProcessBuilder(command));
    }

    private static Ran psql(String statement) {
        String connection = "host=127.0.0.1 port=%d user=dashboard password=%s sslmode=verify-full sslrootcert=%s"
                .formatted(SQL_PORT, secured.password("dashboard"), secured.authority());
        return Ran.of(new ProcessBuilder("/usr/bin/psql", "-XAt", "-c", statement, connection));
    }

    private static Ran curl(String user, String path) {
        Debian.needs("curl", "/usr/bin/curl");
        return Ran.of(new ProcessBuilder(
                "/usr/bin/curl",
                "-sS",
                "--fail",
                "--cacert",
                secured.authority(),
                "-u",
                user + ":" + secured.password(user),
                "https://" + secured.node().server() + path));
    }
}
