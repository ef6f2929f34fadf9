package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.grpc.v1.SetUserRequest;
import akkord.protocol.security.authentication.JsonHttp;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import akkord.system.security.MitKerberos;
import akkord.system.security.MockProvider;
import akkord.system.security.OpenLdap;
import akkord.system.security.SecuredSettings;
import com.rabbitmq.client.AMQP;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with OpenLDAP, MIT Kerberos, a mock of OpenID Connect and the audit topic, through every door. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class CompanyLoginsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final int MQTT = Ports.freeInARow(8);
    private static final int AMQP = MQTT + 2;
    private static final int STOMP = MQTT + 4;
    private static final int SQL = MQTT + 6;
    private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();

    @TempDir
    static Path folder;

    private static OpenLdap ldap;
    private static MitKerberos kdc;
    private static MockProvider provider;
    private static RunningNode node;
    private static Admin admin;
    private static java.sql.Statement sql;

    @BeforeAll
    static void start() throws Exception {
        ldap = started(new OpenLdap(folder.resolve("ldap")));
        kdc = started(new MitKerberos(folder.resolve("kdc")));
        provider = started(new MockProvider());
        System.setProperty("java.security.krb5.conf", kdc.config().toString());
        List<String> settings = new ArrayList<>(List.of(
                AUTHORIZER,
                "super.users=User:admin",
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,GSSAPI,OAUTHBEARER",
                "listener.name.plaintext.gssapi.sasl.jaas.config=" + kdc.jaas("kafka/localhost"),
                "sasl.kerberos.service.name=kafka",
                "sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2](.*-batch)s/-batch//,DEFAULT",
                "akkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET,
                // The clients do not reconnect, so a node that pauses must not count as failed.
                "akkord.failover.grace=8s",
                "akkord.authentication.jwks-timeout=1m",
                "akkord.security.audit-topic=true",
                "akkord.security.first-user.name=admin",
                "akkord.security.first-user.password-file="
                        + Files.writeString(folder.resolve("password"), "secret-of-admin")));
        Stream.of(
                        ldap.settings(),
                        provider.settings(),
                        List.of(
                                "ldap.groups-for-kerberos=true",
                                "directory.revocation-time=12s",
                                "directory.timeout=20s"))
                .flatMap(List::stream)
                .forEach(line -> settings.add("akkord.authentication." + line));
        node = started(RunningCluster.withPorts(
                        List.of("--mqtt-port", "--amqp-port", "--stomp-port", "--sql-port"),
                        folder,
                        2,
                        MQTT,
                        "--config=" + Files.write(folder.resolve("server.properties"), settings)))
                .node(1);
        admin = started(Admin.create(plain("admin")));
        sql = started(new UserConnections("admin")).sql(SQL);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : STARTED) part.close();
    }

    @Test
    void aMemberThatTheDirectoryRemovesLosesItsRightsAtEveryDoorAndInItsWillAndLiveQuery() throws Throwable {
        ldap.addUser("ann", "billing");
        giveTopic("ann", "Group:billing");
        akkord("acl allow Group:billing write --topic mqtt");
        try (UserConnections ann = new UserConnections("ann")) {
            ann.mqtt(MQTT, "as a member").close();
            useEveryDoor(ann, "ann");
            ann.sql(SQL).execute("CREATE LIVE QUERY ann_copy WITH (start = 'earliest') AS SELECT n FROM ann");
            awaitRows("SELECT 'copied' FROM ann_copy", "copied");
            assertThat(akkord("acl explain ldap:ann read --topic ann --topic other"))
                    .contains(
                            "is in Group:billing (from ldap)",
                            "may read topic ann: an ACL allows it (Group:billing, all topic ann*)",
                            "may not read topic other");

            ldap.removeMemberOf("billing");

            awaitLossOfRights(ann);
            awaitRows("SHOW LIVE QUERIES", "not authorized");
            sql.execute("DROP LIVE QUERY ann_copy");
            assertThat(akkord("query mqtt --key ann/gone"))
                    .contains("as a member")
                    .doesNotContain("removed");
        }
    }

    @Test
    void aMemberThatTheClusterRemovesLosesItsRoleAtEveryDoorWhileTheDirectoryIsFrozen() throws Exception {
        SecuredSettings.addUser(admin, "bob", "secret-of-bob");
        akkord("user group add sales bob");
        akkord("role grant owner:bob Group:sales");
        akkord("acl allow Group:sales write --topic mqtt");
        createTopic("bob");
        try (AutoCloseable frozen = ldap.freeze();
                UserConnections bob = new UserConnections("bob")) {
            useEveryDoor(bob, "bob");
            akkord("user group remove sales bob");
            awaitLossOfRights(bob);
        }
        awaitRows(
                "SELECT request FROM __audit_log WHERE principal = 'User:admin' AND event = 'change' AND detail LIKE '%bob%'",
                "AlterUserScramCredentials", "Security/AddMembers", "Security/RemoveMembers", "CreateTopics");
        awaitRows("SELECT event FROM __audit_log WHERE principal = 'User:bob'", "login", "refused");
    }

    @Test
    void theAuditTopicHasFailuresButNoSecretAndTakesNoClientsRecord() throws Exception {
        try (AkkordClient client = new AkkordClient(
                        ServerAddress.parse(node.server()),
                        PATIENCE,
                        ClientSecurity.NONE.withPassword("admin", "secret-of-admin"));
                KafkaProducer<String, String> forger = producer(plain("admin"))) {
            client.call(
                    SecurityMethods.SET_USER,
                    SetUserRequest.newBuilder()
                            .setName("eve")
                            .setPassword("secret-of-eve")
                            .build());
            assertThatThrownBy(() -> admin.deleteTopics(List.of("absent")).all().get())
                    .isInstanceOf(ExecutionException.class);
            assertThatThrownBy(() -> new UserConnections("stranger").sql(SQL))
                    .hasMessageContaining("invalid user name or password");
            assertThat(awaitRows(
                            "SELECT event, detail FROM __audit_log",
                            "login_failed",
                            "stranger",
                            "\"eve\", password=(hidden)",
                            "change_failed UNKNOWN_TOPIC"))
                    .doesNotContain("secret-of");
            assertThatThrownBy(() -> forger.send(new ProducerRecord<>("__audit_log", "{}"))
                            .get())
                    .hasMessageContaining("internal");
        }
        assertThat(node.run(
                                "backup",
                                folder.resolve("backup").toString(),
                                "--user=admin",
                                "--password-file=" + folder.resolve("password"))
                        .succeeded()
                        .err())
                .doesNotContain("left out");
    }

    @Test
    void kafkaClientsAndKcatLogInWithTicketsWhileTheKeytabIsReplaced() throws Exception {
        Debian.needs("kcat", "/usr/bin/kcat");
        ldap.addUser("carl", "reports");
        giveTopic("carl", "Group:reports");
        Map<String, Object> carl = kerberos("carl/batch");
        try (KafkaProducer<String, String> producer = producer(carl)) {
            producer.send(new ProducerRecord<>("carl", 0, null, "old key")).get();
            kdc.newKey("kafka/localhost");
            producer.send(new ProducerRecord<>("carl", 1, null, "new key")).get();
        }
        Ran.of(kdc.command("kinit", "-kt", kdc.newKey("carl").toString(), "carl"))
                .succeeded();
        assertThat(Ran.of(kdc.command(
                                "kcat",
                                "-C",
                                "-e",
                                "-m",
                                "30",
                                "-b",
                                node.kafkaServer(),
                                "-t",
                                "carl",
                                "-X",
                                "security.protocol=SASL_PLAINTEXT",
                                "-X",
                                "sasl.kerberos.min.time.before.relogin=0"))
                        .succeeded()
                        .out())
                .contains("old key", "new key");

        carl.putAll(Map.of("group.id", "carl", "group.protocol", "consumer", "auto.offset.reset", "earliest"));
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(carl, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(new SubscriptionPattern(".*"));
            assertThat(consumer.poll(PATIENCE)).isNotEmpty();
            assertThat(consumer.assignment())
                    .allMatch(partition -> partition.topic().equals("carl"));
        }
        try (Admin namesake = Admin.create(kerberos("admin"))) {
            assertThatThrownBy(() -> namesake.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    void mirrorsLogInByOauthAndKerberos() throws Exception {
        giveTopic("by-token", "Group:mirrors");
        giveTopic("by-ticket", "User:mirror");
        provider.answer(
                "/token",
                200,
                "{'expires_in':3600,'access_token':'" + provider.token("copier", Map.of("groups", List.of("mirrors")))
                        + "'}");
        Map<String, Object> oauth = client(
                "OAUTHBEARER",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId=\"copier\" clientSecret=\"a\\\"b\";");
        oauth.put("sasl.oauthbearer.token.endpoint.url", provider.url() + "/token");
        oauth.put(
                "sasl.login.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
        try (RunningNode target = RunningNode.of(1, folder.resolve("target"))
                        .withJvmOptions("-Djava.security.krb5.conf=" + kdc.config())
                        .restart();
                KafkaProducer<String, String> producer = producer(plain("admin"))) {
            for (var login :
                    Map.of("by-token", oauth, "by-ticket", kerberos("mirror")).entrySet()) {
                String topic = login.getKey();
                producer.send(new ProducerRecord<>(topic, "mirrored")).get();
                Path file = Files.write(
                        folder.resolve(topic),
                        login.getValue().entrySet().stream()
                                .map(line -> line.toString().replace("\\", "\\\\"))
                                .toList());
                target.run(
                                "mirror",
                                "create",
                                topic,
                                "--from",
                                node.kafkaServer(),
                                "--topics",
                                topic,
                                "--client-properties",
                                file.toString())
                        .succeeded();
                Eventually.holds(topic + " is mirrored", PATIENCE, () -> target.run("query", topic)
                        .out()
                        .contains("mirrored"));
            }
            assertThat(provider.lastRequest("/token"))
                    .isEqualTo(JsonHttp.basic("copier", "a\"b") + " grant_type=client_credentials");
        }
    }

    private static void useEveryDoor(UserConnections doors, String user) throws Exception {
        doors.kafka(plain(user));
        doors.grpcAndHttp(node.server());
        doors.mqtt(MQTT, "removed");
        doors.amqpAndStomp(AMQP, STOMP);
        doors.sql(SQL);
        assertThat(doors.failures()).isEmpty();
        assertThat(doors.subscriptions.values()).noneMatch(CompletableFuture::isDone);
    }

    private static void awaitLossOfRights(UserConnections doors) {
        doors.subscriptions.forEach((door, ended) -> assertThat(ended).as(door).succeedsWithin(PATIENCE));
        Eventually.holds("every door refuses", PATIENCE, () -> {
            doors.actions.keySet().removeAll(doors.failures().keySet());
            return doors.actions.isEmpty();
        });
    }

    /** Waits until the result has all these texts, and returns it. */
    private static String awaitRows(String statement, String... expected) {
        StringBuilder text = new StringBuilder();
        try {
            Eventually.holds(statement, PATIENCE, () -> {
                text.setLength(0);
                try (ResultSet rows = sql.executeQuery(statement)) {
                    while (rows.next())
                        for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++)
                            text.append(rows.getString(column)).append(' ');
                } catch (SQLException notYet) {
                    text.append(notYet.getSQLState());
                }
                return Stream.of(expected).allMatch(text.toString()::contains);
            });
        } catch (AssertionError late) {
            throw new AssertionError(text + node.logTail(), late);
        }
        return text.toString();
    }

    private static void giveTopic(String name, String principal) throws Exception {
        admin.createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP)
                        .map(type -> new AclBinding(
                                new ResourcePattern(type, name, PatternType.PREFIXED),
                                new AccessControlEntry(principal, "*", AclOperation.ALL, AclPermissionType.ALLOW)))
                        .toList())
                .all()
                .get();
        createTopic(name);
    }

    /** Each node leads a partition, so both know the earlier changes when this returns. */
    private static void createTopic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1), 1, List.of(2)))))
                .all()
                .get();
    }

    private static String akkord(String command) {
        return node.run((command + " --user admin --password-file " + folder.resolve("password")).split(" "))
                .succeeded()
                .out();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static Map<String, Object> plain(String user) {
        return client(
                "PLAIN",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%1$s\" password=\"secret-of-%1$s\";"
                        .formatted(user));
    }

    private static Map<String, Object> kerberos(String principal) {
        Map<String, Object> settings = client("GSSAPI", kdc.jaas(principal));
        settings.put("sasl.kerberos.service.name", "kafka");
        return settings;
    }

    private static Map<String, Object> client(String mechanism, String jaas) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas));
    }

    private static <T extends AutoCloseable> T started(T part) {
        STARTED.push(part);
        return part;
    }
}
