package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.protocol.grpc.v1.AclRule;
import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.RemoveAclsRequest;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import akkord.system.security.Authority;
import akkord.system.security.SecuredSettings;
import akkord.system.security.TokenIssuer;
import io.grpc.Status;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gRPC port of one node with SASL_SSL and ACLs, by the command line and by {@link AkkordClient}. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("SecuredGrpcTest")
@Tag("faults")
class SecuredGrpcTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int CONNECTIONS_MAX = 40;

    @TempDir
    static Path folder;

    private static SecuredSettings secured;
    private static RunningNode node;
    private static ClientSecurity tls;
    /** It waits for its deadline while the tests run. */
    private static Socket halfHandshake;

    @BeforeAll
    static void start() throws Exception {
        secured = new SecuredSettings(folder);
        node = RunningNode.start(
                folder.resolve("node"),
                secured.option(
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:admin",
                        "akkord.grpc.connections.handshake-timeout=8s",
                        "akkord.grpc.connections.encrypted-max=" + CONNECTIONS_MAX,
                        "akkord.log-level=debug"));
        tls = ClientSecurity.NONE.withAuthorities(secured.authority().certificate());
        Files.writeString(folder.resolve("password"), SecuredSettings.ADMIN_PASSWORD + "\n");
        halfHandshake =
                new Socket("127.0.0.1", ServerAddress.parse(node.server()).port());
        halfHandshake.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1});
    }

    @AfterAll
    static void aHalfHandshakeHasEndedAndNoSecretIsLogged() throws IOException {
        try (RunningNode running = node;
                Socket half = halfHandshake) {
            awaitLogged(half.getLocalPort() + " to the gRPC port: it did not finish its handshake");
        }
        assertThat(Files.readAllLines(folder.resolve("node.log")))
                .filteredOn(Pattern.compile("secret-of-|Basic [^o]| ERROR |" + TokenIssuer.TOKEN_PATTERN)
                        .asPredicate())
                .isEmpty();
    }

    private static void awaitLogged(String words) {
        RunningCluster.await(words, () -> node.timesLogged(words) > 0, node);
    }

    private static AkkordClient client(ClientSecurity security) {
        return new AkkordClient(ServerAddress.parse(node.server()), PATIENCE, security);
    }

    private static int nodes(ClientSecurity security) throws InterruptedException {
        try (AkkordClient client = client(security)) {
            return client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance())
                    .getNodesCount();
        }
    }

    private static Akkord.Outcome asAdmin(String input, String words) {
        Stream<String> options = Stream.of(
                "--tls-ca=" + secured.authority().certificate(),
                "--user=admin",
                "--password-file=" + folder.resolve("password"));
        return node.run(
                input.getBytes(UTF_8),
                Stream.concat(Stream.of(words.split(" ")), options).toArray(String[]::new));
    }

    @Test
    void whatTheCommandsChangeKafkasAdminClientSees() throws Exception {
        asAdmin("secret-of-älice\n", "user add alice").succeeded();
        asAdmin("", "acl allow alice describe,describe_configs --cluster --transactional-id pay-*")
                .succeeded();
        asAdmin("", "quota set --for-user alice --for-client <default> producer_byte_rate=1048576")
                .succeeded();
        try (Admin alice =
                Admin.create(secured.login(node.kafkaServer(), "SCRAM-SHA-512", "alice", "secret-of-älice"))) {
            assertThat(alice.describeAcls(AclBindingFilter.ANY).values().get().toString())
                    .contains("name=pay-, patternType=PREFIXED");
            assertThat(alice.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get()
                            .toString())
                    .contains("client-id=null", "producer_byte_rate=1048576");
            assertThat(asAdmin("", "quota list").succeeded().out())
                    .containsPattern("user alice, client <default> +producer_byte_rate +1048576");
            asAdmin("", "quota remove --for-user alice --for-client <default> producer_byte_rate")
                    .succeeded();
            assertThat(alice.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .isEmpty();
        }
        asAdmin("", "acl remove alice describe,describe_configs --cluster").succeeded();
        assertThat(asAdmin("", "acl list alice").succeeded().out())
                .hasLineCount(2)
                .containsPattern("User:alice +allow +describe +transactional_id +pay-\\*");
        assertThat(asAdmin("", "user list --output json").succeeded().out()).contains("\"alice\"", "SCRAM-SHA-256");
        asAdmin("", "user remove alice").succeeded();
        assertThatThrownBy(() -> nodes(tls.withPassword("alice", "secret-of-älice")))
                .hasMessage("invalid user name or password");
        asAdmin("", "acl allow alice write --group billing").misused("The operations on group billing are read");
    }

    @Test
    void theCommandLineLogsInAndIsToldWhatIsWrong() {
        asAdmin("", "quota set --for-user bob speed=3").refused("there is no quota \"speed\"", "producer_byte_rate");
    }

    @Test
    void aMemberOfAGroupIsPutOutWhenItsRightIsTakenAway() throws Exception {
        String token = secured.issuer().token("bob");
        AclRule group = AclRule.newBuilder()
                .setPrincipal("User:bob")
                .setOperation("all")
                .setResourceType("group")
                .setName("bobs")
                .build();
        try (AkkordClient admin = client(tls.withPassword("admin", SecuredSettings.ADMIN_PASSWORD));
                AkkordClient bob = client(tls.withToken(() -> token))) {
            admin.call(
                    SecurityMethods.ADD_ACLS,
                    AddAclsRequest.newBuilder()
                            .addRules(group)
                            .addRules(group.toBuilder().setResourceType("topic"))
                            .build());
            bob.call(
                    TopicsMethods.CREATE,
                    CreateTopicRequest.newBuilder().setName("bobs").build());
            try (var member = bob.consume(JoinConsumers.newBuilder()
                    .setGroup("bobs")
                    .addTopics("bobs")
                    .build())) {
                assertThat(member.next().hasAssigned()).isTrue();
                admin.call(
                        SecurityMethods.REMOVE_ACLS,
                        RemoveAclsRequest.newBuilder().addRules(group).build());
                assertThatThrownBy(() -> {
                            for (var answer = member.next(); answer != null; answer = member.next())
                                assertThat(answer.hasRevoked()).isFalse();
                        })
                        .hasMessageContaining("READ on group bobs");
            }
            assertThat(bob.call(GroupsMethods.LIST, ListGroupsRequest.getDefaultInstance())
                            .getGroupsList())
                    .isEmpty();
        }
    }

    @Test
    void theClientForJvmProgramsLogsInAndDoesNotWaitOutARefusal() throws Exception {
        var cluster = akkord.client.Akkord.at(node.server()).withRetryFor(Duration.ofMinutes(5));
        String token = secured.issuer().token("carol");
        try (Producer admin = cluster.withSecurity(tls.withPassword("admin", SecuredSettings.ADMIN_PASSWORD))
                        .producer();
                Producer carol =
                        cluster.withSecurity(tls.withToken(() -> token)).producer()) {
            assertThat(admin.send(ProducerRecord.of("admins", "allowed")).get().offset())
                    .isZero();
            assertThat(carol.send(ProducerRecord.of("admins", "denied")))
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(ServerRefusedException.class);
            assertThatThrownBy(carol::flush).hasMessageContaining("WRITE on topic admins");
        }
    }

    @Test
    void wrongPasswordsAndForeignTokensAreRefusedWithALineInTheLog() throws Exception {
        assertThatThrownBy(() -> nodes(tls.withPassword("admin", "secret-of-a-guess")))
                .hasMessage("invalid user name or password");
        awaitLogged("at the gRPC port: the password of user \"admin\" is wrong");
        for (String token : List.of(
                new TokenIssuer().token("admin"),
                secured.issuer().token("admin", claims -> claims.setIssuer("another"))))
            assertThatThrownBy(() -> nodes(tls.withToken(() -> token)))
                    .isInstanceOfSatisfying(ServerRefusedException.class, refused -> assertThat(refused.code())
                            .isEqualTo(Status.Code.UNAUTHENTICATED));
    }

    @Test
    void aClientWithoutTlsOrWithAnotherAuthorityIsToldSo() throws IOException {
        assertThatThrownBy(() -> nodes(ClientSecurity.NONE)).hasMessageContaining("TLS");
        awaitLogged("to the gRPC port: TLS failed");
        Path foreign = new Authority(folder.resolve("foreign")).certificate();
        assertThatThrownBy(() -> nodes(ClientSecurity.NONE.withAuthorities(foreign)))
                .hasMessageStartingWith("TLS with " + node.server() + " failed");
    }

    @Test
    void connectionsBeyondTheirShareOfTheHeapAreRefusedUntilOthersHaveEnded() throws IOException {
        List<Socket> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * CONNECTIONS_MAX; i++)
                crowd.add(new Socket(
                        "127.0.0.1", ServerAddress.parse(node.server()).port()));
            awaitLogged(CONNECTIONS_MAX + " connections with TLS are open");
        } finally {
            for (Socket socket : crowd) socket.close();
        }
        Eventually.holds("a place", PATIENCE, () -> asAdmin("", "topic list").exitCode() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.1", "2"})
    void curlGetsTheVersionOfHttpThatItAsksFor(String version) {
        Debian.needs("curl", "/usr/bin/curl");
        Ran ran = Ran.of(new ProcessBuilder(
                "/usr/bin/curl",
                "-sSi",
                "--noproxy",
                "*",
                "--http" + version,
                "--cacert",
                secured.authority().certificate().toString(),
                "https://" + node.server() + "/"));
        assertThat(ran.out()).as(ran.toString()).startsWith("HTTP/" + version + " ");
    }

    @Test
    void newConnectionsGetARenewedCertificateAndOldStreamsGoOn() throws Exception {
        try (AkkordClient admin = client(tls.withPassword("admin", SecuredSettings.ADMIN_PASSWORD));
                var events = admin.watch(1)) {
            events.next();
            Files.copy(
                    secured.authority().issue("renewed").store(),
                    secured.keyStore(),
                    StandardCopyOption.REPLACE_EXISTING);
            Eventually.holds("the new certificate", PATIENCE, () -> secured.authority()
                    .subjectAt(node.server())
                    .startsWith("CN=renewed"));
            admin.call(
                    TopicsMethods.CREATE,
                    CreateTopicRequest.newBuilder().setName("afterwards").build());
            Eventually.holds(
                    "the event", PATIENCE, () -> events.next().getMessage().contains("afterwards"));
        }
    }
}
