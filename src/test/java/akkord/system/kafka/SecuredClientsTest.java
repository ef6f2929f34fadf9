package akkord.system.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord;
import akkord.system.RunningNode;
import akkord.system.security.SecuredSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of other people over TLS, with each mechanism and with a certificate: a record there and back, and wrong credentials. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the node of secured clients")
class SecuredClientsTest {

    private static final String PASSWORD = "secret-of-alice";
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PYTHON = "/usr/bin/python3";

    @TempDir
    static Path folder;

    private static SecuredSettings secured;
    private static RunningNode node;
    private static Admin admin;
    private static String mutual;
    private static Path kafkaJs;

    @BeforeAll
    static void start() throws Exception {
        Debian.needs("python3-kafka", PYTHON, "/usr/lib/python3/dist-packages/kafka/__init__.py");
        Debian.needs("python3-confluent-kafka", "/usr/lib/python3/dist-packages/confluent_kafka/__init__.py");
        kafkaJs = NodePackages.installed("kafkajs");
        secured = new SecuredSettings(folder);
        node = RunningNode.start(
                folder.resolve("node"),
                secured.option("listeners=MAIN://127.0.0.1:0,SSL://127.0.0.1:0", "ssl.client.auth=required"),
                "-Dakkord.advertised-host=localhost");
        admin = Admin.create(secured.admin(node.kafkaServer()));
        mutual = SecuredSettings.listeners(admin, 1).get("SSL");
        SecuredSettings.addUser(admin, "alice", PASSWORD);
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close();
        if (node != null) node.close();
    }

    static Stream<Arguments> clientsAndMechanisms() {
        return Stream.of("kafkajs", "kafka-python", "confluent-kafka")
                .flatMap(client -> Stream.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", CERTIFICATE)
                        .map(mechanism -> Arguments.of(client, mechanism)));
    }

    @ParameterizedTest
    @MethodSource("clientsAndMechanisms")
    void aLibraryWritesAndReads(String client, String mechanism) throws Exception {
        String topic = topic(client + "-" + mechanism);
        List<String> command = new ArrayList<>(
                client.equals("kafkajs")
                        ? List.of("/usr/bin/node", kafkaJs.resolve("secured.js").toString())
                        : List.of(
                                PYTHON,
                                Akkord.home()
                                        .resolve("src/test/clients/" + client + "/secured.py")
                                        .toString()));
        command.addAll(List.of(
                server(mechanism),
                secured.authority().certificate().toString(),
                mechanism,
                "alice",
                secret(mechanism),
                topic));
        assertThat(Ran.of(new ProcessBuilder(command)).succeeded().lines()).containsExactly("there and back");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", CERTIFICATE})
    void kcatWritesAndReads(String mechanism) throws Exception {
        String topic = topic("kcat-" + mechanism);
        String file = kcatSettings(mechanism, secret(mechanism));
        Kcat kcat = new Kcat(server(mechanism));
        kcat.run("there and back\n".getBytes(UTF_8), "-F", file, "-P", "-t", topic, "-p", "0")
                .succeeded();
        assertThat(kcat.run("-F", file, "-C", "-t", topic, "-c", "1")
                        .succeeded()
                        .lines())
                .containsExactly("there and back");
    }

    /** Debian's kcat cannot fetch a token, only make one up. */
    @Test
    void theUnsignedTokenOfKcatIsRefused() throws Exception {
        assertThat(new Kcat(node.kafkaServer())
                        .run("-F", kcatSettings("OAUTHBEARER", ""), "-C", "-t", "any")
                        .failed()
                        .err())
                .contains("not signed");
    }

    @Test
    void kcatShowsWhyItWasRefused() throws Exception {
        assertThat(new Kcat(node.kafkaServer())
                        .run("-F", kcatSettings("SCRAM-SHA-512", "guess"), "-C", "-t", "any")
                        .failed()
                        .err())
                .contains("invalid user name or password");
    }

    private static String kcatSettings(String mechanism, String secret) throws IOException {
        String sasl = "security.protocol=SASL_SSL\nsasl.mechanism=" + mechanism + "\n";
        String login =
                switch (mechanism) {
                    case CERTIFICATE ->
                        "security.protocol=SSL\nssl.key.location=" + secret + "\nssl.certificate.location=" + secret;
                    case "OAUTHBEARER" ->
                        sasl + "enable.sasl.oauthbearer.unsecure.jwt=true\nsasl.oauthbearer.config=principal=alice";
                    default -> sasl + "sasl.username=alice\nsasl.password=" + secret;
                };
        String common = "\nmessage.timeout.ms=30000\nssl.ca.location="
                + secured.authority().certificate() + "\n";
        return Files.writeString(folder.resolve("kcat.conf"), login + common).toString();
    }

    private static String topic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        return name;
    }

    private static String server(String mechanism) {
        return mechanism.equals(CERTIFICATE) ? mutual : node.kafkaServer();
    }

    private static String secret(String mechanism) throws Exception {
        return switch (mechanism) {
            case "OAUTHBEARER" -> secured.issuer().token("alice");
            case CERTIFICATE -> secured.authority().issue("alice").store().toString();
            default -> PASSWORD;
        };
    }
}
