package akkord.system.door;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.node.DoorRow;
import akkord.sharding.node.Node;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsReader;
import akkord.system.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A secured node in this JVM, with {@link LineDoor} as one more row in its table of doors. */
@Execution(ExecutionMode.SAME_THREAD)
class DoorApiTest {

    private static final String ADMIN = "admin secret";
    private static final int TIMEOUT_MILLIS = 60_000;

    private static final int PORT = Ports.free();
    private static final CompletableFuture<MemoryBudget> MEMORY = new CompletableFuture<>();
    private static final CompletableFuture<Void> PREPARED_WHILE_OFF = new CompletableFuture<>();

    private static Node node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        List<SettingOverride> overrides = new ArrayList<>();
        Map.of(
                        "akkord.data-folder", folder.toString(),
                        "akkord.host", "127.0.0.1",
                        "broker.listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
                        "broker.sasl.enabled.mechanisms", "SCRAM-SHA-256",
                        "broker.authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "broker.super.users", "User:admin",
                        "akkord.security.first-user.name", "admin",
                        "akkord.security.first-user.password", "secret")
                .forEach((key, value) -> overrides.add(SettingOverride.property(key, value)));
        for (String port : List.of("grpc", "kafka", "cluster"))
            overrides.add(SettingOverride.property("akkord." + port + ".port", Integer.toString(Ports.free())));
        ConfigLayers layers = ConfigLayers.load(null, overrides, new Properties());
        DoorRow line = new DoorRow("the line port", true, services -> {
            MEMORY.complete(NodeMemory.of(services.get().system()));
            return new LineDoor(services.get(), PORT);
        });
        DoorRow off = new DoorRow("the unused port", false, services -> {
            PREPARED_WHILE_OFF.complete(null);
            return new LineDoor(services.get(), 0);
        });
        node = Node.start(
                SettingsReader.read(layers),
                SettingsReader.broker(layers),
                layers.effective(),
                Clock.systemUTC(),
                List.of(line, off));
    }

    @AfterAll
    static void stop() {
        node.stop();
    }

    @Test
    void aDoorThatIsOffIsNeverPrepared() {
        assertThat(PREPARED_WHILE_OFF).isNotDone();
    }

    @Test
    void aFollowerGetsOldAndNewRecordsInTheOrderOfPublishing() throws IOException {
        createWith("news", "a", "b");

        try (Connection follower = new Connection(ADMIN, "FOLLOW news");
                Connection publisher = new Connection(ADMIN, "PUBLISH news")) {
            assertThat(follower.read(2)).containsExactly("RECORD 0 a", "RECORD 1 b");
            assertThat(publisher.send("c").read()).isEqualTo("WRITTEN 2");
            assertThat(follower.read()).isEqualTo("RECORD 2 c");
        }
    }

    @Test
    void aQueueDeliversAReleasedRecordAgainButNoAcceptedOrRejectedOne() throws IOException {
        createWith("jobs", "a", "b", "c");

        try (Connection worker = new Connection(ADMIN, "TAKE jobs workers")) {
            assertThat(worker.read()).isEqualTo("DELIVERY 0 a #1");
            assertThat(worker.send("RENEW 0 0").read()).isEqualTo("CONFIRMED");
            assertThat(worker.send("RELEASE 0 0").read(2)).containsExactlyInAnyOrder("CONFIRMED", "DELIVERY 0 a #2");
            assertThat(worker.send("ACCEPT 0 0").read(2)).containsExactlyInAnyOrder("CONFIRMED", "DELIVERY 1 b #1");
            assertThat(worker.send("REJECT 0 1").read(2)).containsExactlyInAnyOrder("CONFIRMED", "DELIVERY 2 c #1");
            assertThat(worker.send("ACCEPT 7 0").read()).startsWith("REFUSED nothing of jobs-7 was delivered");
        }
        try (Connection next = new Connection(ADMIN, "TAKE jobs workers")) {
            assertThat(next.read()).isEqualTo("DELIVERY 2 c #2");
        }
    }

    @Test
    void aPublishIsRefusedWhileTheMemoryBudgetIsUsedUp() throws IOException {
        createWith("full");
        MemoryBudget memory = MEMORY.join();

        try (MemoryAccount all = memory.open(Pool.IN_FLIGHT)) {
            all.add(memory.limits().heapBytes());
            assertThat(firstResponse(ADMIN, "PUBLISH full", "a"))
                    .isEqualTo("ERROR UNAVAILABLE " + MemoryAccount.EXHAUSTED);
        }
        assertThat(firstResponse(ADMIN, "PUBLISH full", "a")).isEqualTo("WRITTEN 0");
    }

    @Test
    void aWrongOrMissingPasswordIsRefused() throws IOException {
        assertThat(firstResponse("admin guess", "CREATE x"))
                .isEqualTo("ERROR UNAUTHENTICATED invalid user name or password");
        assertThat(firstResponse("", "CREATE x")).startsWith("ERROR UNAUTHENTICATED this port needs credentials");
    }

    @Test
    void aUserWithoutRightsIsRefusedEveryOperation() throws Exception {
        createWith("payroll", "a");
        addUser("guest", "secret");

        for (String command : List.of("CREATE other", "PUBLISH payroll", "FOLLOW payroll", "TAKE payroll thieves"))
            assertThat(
                            command.startsWith("PUBLISH")
                                    ? firstResponse("guest secret", command, "b")
                                    : firstResponse("guest secret", command))
                    .as(command)
                    .startsWith("ERROR PERMISSION_DENIED");
    }

    private static void addUser(String name, String password) throws Exception {
        try (Admin admin = Admin.create(
                Map.of(
                        "bootstrap.servers", "127.0.0.1:" + node.kafkaPort(),
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "SCRAM-SHA-256",
                        "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=secret;"))) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password)))
                    .all()
                    .get();
        }
    }

    private static void createWith(String topic, String... values) throws IOException {
        assertThat(firstResponse(ADMIN, "CREATE " + topic)).isEqualTo("CREATED");
        try (Connection publisher = new Connection(ADMIN, "PUBLISH " + topic)) {
            publisher.send(values);
            for (int offset = 0; offset < values.length; offset++)
                assertThat(publisher.read()).isEqualTo("WRITTEN " + offset);
        }
    }

    private static String firstResponse(String... lines) throws IOException {
        try (Connection connection = new Connection(lines)) {
            return connection.read();
        }
    }

    private static final class Connection implements AutoCloseable {
        private final Socket socket = new Socket("127.0.0.1", PORT);
        private final BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));

        Connection(String... lines) throws IOException {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            send(lines);
        }

        Connection send(String... lines) throws IOException {
            socket.getOutputStream()
                    .write(Stream.of(lines)
                            .map(line -> line + "\n")
                            .collect(Collectors.joining())
                            .getBytes(UTF_8));
            return this;
        }

        String read() throws IOException {
            return in.readLine();
        }

        List<String> read(int count) throws IOException {
            List<String> lines = new ArrayList<>();
            while (lines.size() < count) lines.add(read());
            return lines;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
