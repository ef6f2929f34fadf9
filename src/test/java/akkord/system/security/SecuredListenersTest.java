package akkord.system.security;

import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.security.sasl.NodeExchange;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.Eventually;
import akkord.system.RunningNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node with a listener of every kind, and who comes in there. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the node with secured listeners")
@Tag("faults")
class SecuredListenersTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String PASSWORD = "secret-of-älice,=";
    private static final int SESSION_MILLIS = 1000;

    @TempDir
    static Path folder;

    private static SecuredSettings secured;
    private static RunningNode node;
    private static Admin admin;
    private static Map<String, String> at;

    /** It waits for its deadline while the other tests run. */
    private static WireClient halfHandshake;

    @BeforeAll
    static void start() throws Exception {
        secured = new SecuredSettings(folder);
        secured.authority().issueRsa("other");
        node = RunningNode.start(
                folder.resolve("node"),
                secured.option(
                        "listeners=MAIN://127.0.0.1:0,MUTUAL://127.0.0.1:0,JDK://127.0.0.1:0,BRIEF://127.0.0.1:0",
                        "advertised.listeners=MUTUAL://localhost:0",
                        "listener.security.protocol.map=MAIN:SASL_SSL,MUTUAL:SSL,JDK:SSL,BRIEF:SASL_PLAINTEXT",
                        "ssl.client.auth=required",
                        "ssl.principal.mapping.rules=RULE:^CN=(client-.*),O=Tests$/$1/",
                        "listener.name.jdk.ssl.cipher.suites=TLS_AES_128_GCM_SHA256",
                        "listener.name.jdk.ssl.keystore.type=PKCS12",
                        "listener.name.jdk.ssl.keystore.location="
                                + secured.authority().pkcs12("other"),
                        "listener.name.jdk.ssl.keystore.password=" + Authority.STORE_PASSWORD,
                        "listener.name.brief.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
                        "listener.name.brief.connections.max.reauth.ms=" + SESSION_MILLIS,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:admin;User:alice;User:client-good",
                        "akkord.rack=zone-a",
                        "akkord.log-level=debug"));
        halfHandshake = WireClient.plain(node.kafkaServer()).send(new byte[] {0x16, 3, 1, 2, 0, 1});
        admin = Admin.create(secured.admin(node.kafkaServer()));
        at = SecuredSettings.listeners(admin, 1);
        SecuredSettings.addUser(admin, "alice", PASSWORD);
    }

    @AfterAll
    static void aHalfHandshakeHasEndedAndNoSecretIsLoggedOrKept() throws Exception {
        try (RunningNode running = node;
                Admin open = admin;
                WireClient half = halfHandshake) {
            half.rest();
            awaitLogged(half.localPort() + ": it has not finished its handshake and login");
        }
        assertThat(log()).doesNotContain("secret-of-", " ERROR ").doesNotContainPattern(TokenIssuer.TOKEN_PATTERN);
        try (Stream<Path> files = Files.walk(folder.resolve("node"))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                assertThat(Files.readString(file, ISO_8859_1).contains("secret-of-"))
                        .as("a secret in %s", file)
                        .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"})
    void recordsGoThereAndBackWithEachMechanism(String mechanism) throws Exception {
        String secret = mechanism.equals("OAUTHBEARER") ? secured.issuer().token("alice") : PASSWORD;
        thereAndBack(mechanism, secured.login(at.get("MAIN"), mechanism, "alice", secret));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MUTUAL", "JDK"})
    void aCertificateIsAUserByTheRulesAndIsToldTheAddressesOfItsListener(String listener) throws Exception {
        Map<String, Object> client =
                secured.certified(at.get(listener), secured.authority().issue("client-good"));
        thereAndBack(listener, client);
        assertThat(nodes(client))
                .extracting(one -> one.host() + ":" + one.port())
                .containsExactly(at.get(listener));
        assertThat(at.get("MUTUAL")).startsWith("localhost:");
        try (Admin without = Admin.create(
                secured.certified(at.get(listener), secured.authority().issue("client-without-rights")))) {
            assertThat(without.listTopics().names().get()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void aWrongPasswordAndAnUnknownUserAreToldTheSame(String mechanism) {
        for (String user : List.of("alice", "nobody"))
            assertRefused(
                    secured.login(at.get("MAIN"), mechanism, user, "secret-of-a-guess"),
                    "invalid user name or password");
        awaitLogged(mechanism + " has failed: the password of user \"alice\" is wrong");
        awaitLogged(mechanism + " has failed: there is no user \"nobody\"");
    }

    @ParameterizedTest
    @EnumSource(names = {"P_521", "ED25519", "ED448", "RSA_PSS"})
    void aClientMayHaveAKeyThatBoringSslDoesNotVerify(KeyKind kind) throws Exception {
        secured.authority().issue("client-" + kind, kind);
        Map<String, Object> client = secured.tls(at.get("MUTUAL"));
        client.put("ssl.keystore.type", "PKCS12");
        client.put(
                "ssl.keystore.location",
                secured.authority().pkcs12("client-" + kind).toString());
        client.put("ssl.keystore.password", Authority.STORE_PASSWORD);
        assertThat(nodes(client)).hasSize(1);
    }

    @Test
    void plainHttpAtAPortWithTlsIsToldToUseHttps() throws Exception {
        byte[] post = ("POST /topics/t HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20000\r\n\r\n"
                        + " ".repeat(20_000))
                .getBytes(UTF_8);
        for (String port : List.of(node.server(), at.get("MAIN")))
            try (WireClient browser = WireClient.plain(port)) {
                assertThat(new String(browser.send(post).rest(), UTF_8))
                        .startsWith("HTTP/1.1 400")
                        .endsWith("use https:// instead of http://\n");
            }
    }

    @Test
    void delegationTokensAreDisabled() {
        byte[] hmac = {1};
        for (KafkaFuture<?> answer : List.of(
                admin.createDelegationToken().delegationToken(),
                admin.renewDelegationToken(hmac).expiryTimestamp(),
                admin.expireDelegationToken(hmac).expiryTimestamp(),
                admin.describeDelegationToken().delegationTokens()))
            assertThatThrownBy(answer::get).hasCauseInstanceOf(DelegationTokenDisabledException.class);
    }

    @Test
    void aTokenThatHasExpiredWithinTheClockSkewIsServedNothing() throws Exception {
        String token = secured.issuer().token("alice", claims -> claims.setExpirationTimeMinutesInTheFuture(-0.02f));
        try (WireClient late = new WireClient(secured.authority().connect(at.get("MAIN"), Map.of()))) {
            late.send(
                            new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"),
                            new SaslAuthenticateRequestData()
                                    .setAuthBytes(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8)),
                            new MetadataRequestData())
                    .receive(new SaslHandshakeResponseData());
            assertThat(late.receive(new SaslAuthenticateResponseData()).sessionLifetimeMs())
                    .isLessThanOrEqualTo(1);
            assertThat(late.rest()).isEmpty();
        }
        ClientSecurity security = ClientSecurity.NONE
                .withAuthorities(secured.authority().certificate())
                .withToken(() -> token);
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE, security)) {
            assertThatThrownBy(() -> client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance()))
                    .hasMessageContaining("the token has expired");
        }
    }

    @Test
    void settingsThatWereGivenByAkkordsNamesAreShownUnderKafkas() throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var settings = admin.describeConfigs(List.of(resource)).all().get().get(resource);

        assertThat(settings.get("broker.rack").value()).isEqualTo("zone-a");
        assertThat(settings.get("listeners").value()).startsWith("MAIN://" + node.kafkaServer() + ",");
    }

    @Test
    void aPasswordThatWasChangedIsNotRemembered() throws Exception {
        Map<String, Object> client = secured.login(at.get("MAIN"), "PLAIN", "bob", "secret-of-before");
        SecuredSettings.addUser(admin, "bob", "secret-of-before");
        assertThat(nodes(client)).hasSize(1);
        SecuredSettings.addUser(admin, "bob", "secret-of-now");
        assertRefused(client, "invalid user name or password");
    }

    @Test
    void tokensOfOthersAndOfOtherTimesAreRefused() throws Exception {
        TokenIssuer issuer = secured.issuer();
        String[] good = issuer.token("alice").split("\\.", -1);
        String unsigned = Base64.getUrlEncoder().withoutPadding().encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8));
        Map.of(
                        issuer.token("alice", claims -> claims.setIssuer("another")),
                        "of another issuer",
                        issuer.token("alice", claims -> claims.setAudience("another")),
                        "for another audience",
                        issuer.token("alice", claims -> claims.setExpirationTimeMinutesInTheFuture(-5)),
                        "the token has expired",
                        issuer.token("alice", claims -> claims.unsetClaim("sub")),
                        "names no user",
                        new TokenIssuer().token("alice"),
                        "not signed by a key",
                        issuer.token("admin").replaceAll("[^.]*$", "") + good[2],
                        "not signed by a key",
                        unsigned + "." + good[1] + ".",
                        "not signed by a key")
                .forEach((token, sentence) -> {
                    assertRefused(secured.login(at.get("MAIN"), "OAUTHBEARER", "alice", token), sentence);
                    awaitLogged(sentence);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"MUTUAL", "JDK"})
    void expiredForeignNamelessAndMissingCertificatesAreRefused(String listener) throws Exception {
        Map<Object, String> sentences = Map.of(
                secured.authority().issueExpired("client-expired").store(),
                "the TLS handshake has failed.*NotAfter",
                new Authority(folder.resolve("foreign-" + listener))
                        .issue("client-good")
                        .store(),
                "the TLS handshake has failed.*PKIX",
                secured.authority().issue("nameless").store(),
                "no rule of ssl.principal.mapping.rules fits",
                "",
                "the TLS handshake has failed");
        for (Map.Entry<Object, String> refused : sentences.entrySet())
            try (WireClient client = new WireClient(secured.authority()
                    .connect(
                            at.get(listener),
                            Map.of("ssl.keystore.location", refused.getKey().toString())))) {
                assertThatThrownBy(() -> client.send(new MetadataRequestData()).receive(new MetadataResponseData()))
                        .isInstanceOf(IOException.class);
                awaitLogged(client.localPort() + ": " + refused.getValue());
            }
    }

    @Test
    void nobodyIsServedWithLessThanTheListenerAsksFor() throws Exception {
        try (WireClient clear = WireClient.plain(at.get("MAIN"))) {
            assertThatThrownBy(() -> clear.logIn(ADMIN, ADMIN_PASSWORD)).isInstanceOf(IOException.class);
            awaitLogged(clear.localPort() + ": the TLS handshake has failed");
        }
        try (WireClient unknown = new WireClient(secured.authority().connect(at.get("MAIN"), Map.of()))) {
            assertThat(unknown.send(new MetadataRequestData()).rest()).isEmpty();
            awaitLogged(unknown.localPort() + ": it sent Metadata before it had logged in");
        }
        assertThatThrownBy(() -> nodes(brief("SCRAM-SHA-256")))
                .hasCauseInstanceOf(UnsupportedSaslMechanismException.class);
        assertThat(secured.authority().openssl("s_client -tls1_2 -connect " + at.get("MAIN")))
                .contains("TLSv1.2");
        assertThatThrownBy(() -> secured.authority()
                        .openssl("s_client -tls1_1 -cipher DEFAULT@SECLEVEL=0 -connect " + at.get("MAIN")))
                .hasMessageContaining("alert protocol version");
    }

    @Test
    void whatIsSentBehindALoginWaitsForItsOutcome() throws Exception {
        try (WireClient right = new WireClient(secured.authority().connect(at.get("MAIN"), Map.of()));
                WireClient wrong = WireClient.plain(at.get("BRIEF"))) {
            assertThat(right.logIn("alice", PASSWORD, new MetadataRequestData()).errorCode())
                    .isZero();
            assertThat(right.receive(new MetadataResponseData()).brokers()).hasSize(1);
            assertThat(wrong.logIn("alice", "guess", new MetadataRequestData()).errorCode())
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            assertThat(wrong.rest()).isEmpty();
            assertThat(right.logIn(ADMIN, ADMIN_PASSWORD).errorMessage()).contains("as another user");
        }
    }

    @Test
    void strangersSendLittleAndLearnNothing() throws Exception {
        try (WireClient large = WireClient.plain(at.get("BRIEF"));
                WireClient browser = WireClient.plain(at.get("BRIEF"));
                WireClient impostor = WireClient.plain(at.get("BRIEF"))) {
            assertThat(large.send(new byte[] {0, 1, 0, 1}).rest()).isEmpty();
            awaitLogged(large.localPort() + ": it announced a request of 65537 bytes");
            assertThat(new String(
                            browser.send("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8))
                                    .rest(),
                            UTF_8))
                    .contains("log in by SASL")
                    .doesNotContain(admin.describeCluster().clusterId().get());
            SaslAuthenticateRequestData guess = new SaslAuthenticateRequestData().setAuthBytes("00".getBytes(UTF_8));
            impostor.send(new SaslHandshakeRequestData().setMechanism(NodeExchange.MECHANISM), guess, guess)
                    .rest();
            awaitLogged(impostor.localPort() + ": .*not this cluster's secret");
        }
    }

    @Test
    void aSessionEndsUnlessItsClientLogsInAgain() throws Exception {
        try (WireClient once = WireClient.plain(at.get("BRIEF"));
                Admin again = Admin.create(brief("SCRAM-SHA-512"))) {
            assertThat(once.logIn("alice", PASSWORD).sessionLifetimeMs()).isEqualTo(SESSION_MILLIS);
            Eventually.holds("two further logins on open connections", PATIENCE, () -> {
                again.listTopics().names().get();
                return again.metrics().values().stream()
                        .anyMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total")
                                && (double) metric.metricValue() >= 2);
            });
            assertThat(once.send(new MetadataRequestData()).rest()).isEmpty();
            awaitLogged(once.localPort() + ": its session has expired");
        }
    }

    @Test
    void secretsAreNotShownAmongTheSettings() throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var settings = admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
                .all()
                .get()
                .get(resource);
        for (String name :
                List.of("listener.name.jdk.ssl.keystore.password", "listener.name.main.plain.sasl.jaas.config")) {
            assertThat(settings.get(name).isSensitive()).isTrue();
            assertThat(settings.get(name).value()).isNull();
            assertThat(settings.get(name).synonyms()).isNotEmpty().allMatch(synonym -> synonym.value() == null);
        }
    }

    @Test
    void aNewCertificateIsShownWithoutARestartAndABrokenOneIsNot() throws Exception {
        Files.writeString(secured.keyStore(), "half a file");
        awaitLogged("listener MAIN keeps its former certificates");
        assertThat(secured.authority().subjectAt(at.get("MAIN"))).isEqualTo("CN=node,O=Tests");
        Files.copy(
                secured.authority().issueRsa("renewed").store(),
                secured.keyStore(),
                StandardCopyOption.REPLACE_EXISTING);
        Eventually.holds("the new certificate", PATIENCE, () -> secured.authority()
                .subjectAt(at.get("MAIN"))
                .equals("CN=renewed,O=Tests"));
    }

    /** Records from a byte to many pieces of an encrypted region, read as a member of a group. */
    private static void thereAndBack(String topic, Map<String, Object> client) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1))).all().get();
        Random chance = new Random(1);
        List<ByteBuffer> sent = new ArrayList<>();
        try (var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int bytes = 1; bytes < 1_000_000; bytes *= 3) {
                byte[] value = new byte[bytes];
                chance.nextBytes(value);
                producer.send(new ProducerRecord<>(topic, sent.size() % 3, null, value))
                        .get();
                sent.add(ByteBuffer.wrap(value));
            }
        }
        Map<String, Object> member = new HashMap<>(client);
        member.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "20"));
        List<ByteBuffer> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(member, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            Eventually.holds("all records", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(one -> read.add(ByteBuffer.wrap(one.value())));
                return read.size() >= sent.size();
            });
        }
        assertThat(read).containsExactlyInAnyOrderElementsOf(sent);
    }

    private static Map<String, Object> brief(String mechanism) {
        Map<String, Object> client = secured.login(at.get("BRIEF"), mechanism, "alice", PASSWORD);
        client.put("security.protocol", "SASL_PLAINTEXT");
        return client;
    }

    private static Collection<Node> nodes(Map<String, Object> client) throws Exception {
        try (Admin asking = Admin.create(client)) {
            return asking.describeCluster().nodes().get();
        }
    }

    private static void assertRefused(Map<String, Object> client, String sentence) {
        assertThatThrownBy(() -> nodes(client))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(sentence);
    }

    private static void awaitLogged(String expression) {
        Eventually.holds(
                "a line with " + expression + " in\n" + node.logTail(),
                Duration.ofSeconds(30),
                () -> Pattern.compile(expression).matcher(log()).find());
    }

    private static String log() throws IOException {
        return Files.readString(folder.resolve("node.log"));
    }
}
