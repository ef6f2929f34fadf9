package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.KafkaTools;
import akkord.system.kafka.StreamsInstance;
import akkord.system.kafka.connect.CountingConnector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's tools, Streams and Connect on three nodes with SCRAM and ACLs, each application as a user with rights on its own prefix. */
@Tag("faults")
@Isolated("three nodes, and applications beside them")
final class SecuredApplicationsTest {
    private static final int NODES = 3;
    private static final Duration WITHIN = Duration.ofSeconds(180);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RunningCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        cluster = RunningCluster.start(
                folder,
                NODES,
                "-Dbroker.inter.broker.listener.name=MAIN",
                "-Dbroker.listener.security.protocol.map=MAIN:SASL_PLAINTEXT",
                "-Dbroker.sasl.enabled.mechanisms=SCRAM-SHA-512",
                "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "-Dbroker.super.users=User:admin",
                "-Dbroker.group.initial.rebalance.delay.ms=0",
                "-Dbroker.group.streams.initial.rebalance.delay.ms=0",
                "-Dakkord.cluster.secret=" + UUID.randomUUID(),
                "-Dakkord.security.audit=refused",
                "-Dakkord.security.first-user.name=admin",
                "-Dakkord.security.first-user.password-file="
                        + Files.writeString(folder.resolve("password"), password("admin") + "\n"));
        admin = Admin.create(as("admin"));
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close();
        if (cluster != null) cluster.close();
    }

    @Test
    void kafkasToolsMakeAUserWhoseRightsOutliveAKilledController() throws Exception {
        KafkaTools tools = new KafkaTools(cluster.node(2).kafkaServer());
        String login = " --command-config "
                + Files.write(
                        folder.resolve("admin.properties"), lines("", "admin").toList());
        String alice = " --entity-type users --entity-name alice" + login;
        String producing = " --allow-principal User:alice --producer --topic orders --force" + login;
        create("orders");
        tools.configs(("--alter --add-config SCRAM-SHA-512=[password=" + password("alice") + "]" + alice).split(" "))
                .succeeded();
        tools.configs(("--alter --add-config producer_byte_rate=1048576" + alice).split(" "))
                .succeeded();
        tools.tool("AclCommand", ("--add" + producing).split(" ")).succeeded();

        cluster.node(1).kill9().restart();

        assertThat(tools.configs(("--describe" + alice).split(" ")).succeeded().out())
                .contains("SCRAM-SHA-512=iterations=4096", "producer_byte_rate=1048576");
        assertThat(tools.tool("AclCommand", ("--list --topic orders" + login).split(" "))
                        .succeeded()
                        .out())
                .contains("principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW");
        assertThat(mayProduce("alice", "orders")).isTrue();
        tools.tool("AclCommand", ("--remove" + producing).split(" ")).succeeded();
        Eventually.holds("alice is refused", WITHIN, () -> !mayProduce("alice", "orders"));
        for (RunningNode node : cluster.others())
            assertThat(node.timesLogged(password(""))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"streams", "classic"})
    void streamsRunsExactlyOnce(String protocol) throws Exception {
        String user = "app-" + protocol;
        addUser(user);
        for (String suffix : List.of("", "-counts", "-sums")) create(user + suffix);
        assertThat(mayProduce("admin", user)).isTrue();
        Stream<String> settings = Stream.of(
                "application.id=" + user, "group.protocol=" + protocol, "processing.guarantee=exactly_once_v2");
        try (StreamsInstance application = StreamsInstance.start(
                folder.resolve(user),
                user,
                Stream.concat(settings, lines("", user)).toArray(String[]::new))) {
            assertThat(firstCommitted(user + "-sums")).as(application::log).isEqualTo("7");
        }
    }

    @Test
    void connectRunsASourceExactlyOnce() throws Exception {
        addUser("connect");
        create("connect-counted");
        String[] settings = Stream.of("", "producer.", "consumer.", "admin.")
                .flatMap(client -> lines(client, "connect"))
                .toArray(String[]::new);
        String connector = """
                {"connector.class": "%s", "tasks.max": "1", "topic": "connect-counted", "exactly.once.support": "required"}
                """.formatted(CountingConnector.class.getName());
        try (ConnectWorker worker = new ConnectWorker(folder, cluster.node(1).kafkaServer(), 1, settings).start()) {
            Eventually.holds(
                    "the connector runs", WITHIN, () -> !worker.ask("PUT", "/connectors/counting/config", connector)
                            .isEmpty());
            assertThat(firstCommitted("connect-counted")).isEqualTo("0");
        }
    }

    private static void addUser(String name) throws Exception {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, scram, password(name))))
                .all()
                .get();
        AccessControlEntry everything =
                new AccessControlEntry("User:" + name, "*", AclOperation.ALL, AclPermissionType.ALLOW);
        admin.createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                        .map(type -> new AclBinding(new ResourcePattern(type, name, PatternType.PREFIXED), everything))
                        .toList())
                .all()
                .get();
    }

    private static void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) NODES).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    private static boolean mayProduce(String user, String topic) throws Exception {
        Map<String, Object> settings = as(user);
        settings.put("enable.idempotence", false);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, "key", "7")).get().hasOffset();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof TopicAuthorizationException) return false;
            throw failed;
        }
    }

    /** Null: none has come. */
    private static String firstCommitted(String topic) {
        Map<String, Object> settings = as("admin");
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        try (var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(new TopicPartition(topic, 0)));
            for (long second = 0; second < WITHIN.toSeconds(); second++) {
                var records = reader.poll(Duration.ofSeconds(1));
                if (!records.isEmpty()) return records.iterator().next().value();
            }
            return null;
        }
    }

    private static String password(String user) {
        return user + "-open-sesame";
    }

    private static Map<String, Object> as(String user) {
        String login =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password(user));
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.node(1).kafkaServer(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                login));
    }

    private static Stream<String> lines(String prefix, String user) {
        return as(user).entrySet().stream().map(setting -> prefix + setting);
    }
}
