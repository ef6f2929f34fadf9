package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.store.ObjectStore;
import akkord.protocol.security.pem.Pem;
import akkord.system.security.Authority;
import akkord.system.security.MockProvider;
import akkord.system.security.OpenLdap;
import akkord.system.security.TlsFront;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node that calls all its outside services at once, as in a cloud: each has a certificate from an authority that the JVM's default
 * trust store has, and that no setting of the node names.
 */
@Tag("faults")
class DefaultTrustStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();

    @TempDir
    static Path folder;

    private static Authority authority;
    private static SeaweedFs s3;
    private static RunningNode source;
    private static RunningNode node;
    private static Path token;

    @BeforeAll
    static void start() throws Exception {
        authority = new Authority(folder.resolve("authority"));
        s3 = started(new SeaweedFs(folder.resolve("s3")));
        OpenLdap ldap = started(new OpenLdap(folder.resolve("ldap")));
        ldap.addUser("bob", "billing");
        MockProvider provider = started(new MockProvider());
        provider.moveTo(front(authority, provider.url()));
        token = Files.writeString(folder.resolve("token"), provider.token("ann", Map.of()));
        source = started(RunningNode.start(
                folder.resolve("source"),
                "-Dbroker.listener.security.protocol.map=PLAINTEXT:SSL,GRPC:PLAINTEXT",
                "-Dbroker.ssl.keystore.location=" + authority.issue("source").store()));

        List<String> options = new ArrayList<>(s3.nodeOptions(front(authority, s3.endpoint())));
        options.add("-Dbroker.listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT");
        options.add("-Dakkord.store.snapshot-interval=2s");
        options.add("-Dbroker.sasl.enabled.mechanisms=PLAIN");
        Stream.of(provider.settings(), ldap.settings(), List.of("directory.timeout=1m"))
                .flatMap(List::stream)
                .filter(setting -> !setting.contains("ca-file"))
                .forEach(setting -> options.add("-Dakkord.authentication." + setting));
        // These options come before those of the start script, so the script could still replace the trust store.
        node = started(RunningNode.of(1, folder.resolve("node"), options.toArray(String[]::new))
                .withEnvironment(
                        "JDK_JAVA_OPTIONS",
                        "-Djavax.net.ssl.trustStore=" + trustStore(authority.certificate(), ldap.authority())));
        node.restart();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : STARTED) part.close();
    }

    @Test
    void usersOfTheProviderAndOfTheDirectoryLogIn() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "secret-of-bob");

        assertThat(asAnn("topic", "list").exitCode()).isZero();
        assertThat(node.run("topic", "list", "--user", "bob", "--password-file", password.toString())
                        .exitCode())
                .isZero();
    }

    @Test
    void theNodeWritesItsSnapshotToTheBucket() throws Exception {
        asAnn("topic", "create", "kept").succeeded();

        try (ObjectStore bucket = s3.open(SeaweedFs.BUCKET)) {
            Eventually.holds("the cluster has a snapshot in the bucket", PATIENCE, () -> {
                List<String> keys = new ArrayList<>();
                bucket.list("", keys::add);
                return keys.stream().anyMatch(key -> key.contains("/snapshot/"));
            });
        }
        assertThat(node.logTail()).doesNotContain("trustAnchors", "PKIX");
    }

    @Test
    void aMirrorCopiesRecordsAndSchemasWithoutATrustStoreOfItsOwn() throws Exception {
        source.run("topic", "create", "orders").succeeded();
        source.run("first order\n".getBytes(UTF_8), "produce", "orders").succeeded();
        Path schema = Files.writeString(folder.resolve("order.avsc"), "\"string\"");
        source.run("schema", "register", "orders-value", schema.toString()).succeeded();

        createMirror("cloud", "orders", "security.protocol=SSL", front(authority, "http://" + source.server()))
                .succeeded();

        Eventually.holds("the record is copied", PATIENCE, () -> asAnn("consume", "orders")
                .out()
                .contains("first order"));
        Eventually.holds("the schema is copied", PATIENCE, () -> asAnn("schema", "list")
                .out()
                .contains("orders-value"));
    }

    @Test
    void aRegistryWithAPrivateAuthorityNeedsItInTheMirrorsClientFile() throws Exception {
        Authority own = new Authority(folder.resolve("private"));
        String registry = front(own, "http://" + source.server());
        Path both = Files.writeString(
                folder.resolve("both.pem"),
                Files.readString(authority.certificate()) + Files.readString(own.certificate()));

        assertThat(createMirror("private", "none", "security.protocol=SSL", registry)
                        .err())
                .contains("PKIX");
        createMirror(
                        "private",
                        "none",
                        "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=" + both,
                        registry)
                .succeeded();
    }

    private static Akkord.Outcome createMirror(String name, String topics, String clientFile, String registry)
            throws Exception {
        Path client = Files.writeString(folder.resolve(name + ".properties"), clientFile);
        return asAnn(
                "mirror",
                "create",
                name,
                "--from=" + source.kafkaServer(),
                "--topics=" + topics,
                "--client-properties=" + client,
                "--schemas=" + registry);
    }

    private static Akkord.Outcome asAnn(String... arguments) {
        return node.run(Stream.concat(Stream.of(arguments), Stream.of("--token-file=" + token))
                .toArray(String[]::new));
    }

    private static String front(Authority issuer, String plainUrl) throws Exception {
        return started(new TlsFront(issuer, URI.create(plainUrl).getPort())).url();
    }

    /** JKS, whose certificates can be read without a password, as those of the JDK's own store can. */
    private static Path trustStore(Path... authorities) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Path file : authorities)
            store.setCertificateEntry(
                    "authority-" + store.size(),
                    Pem.certificates(Files.readString(file)).get(0));
        Path file = folder.resolve("cacerts");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "changeit".toCharArray());
        }
        return file;
    }

    private static <T extends AutoCloseable> T started(T part) {
        STARTED.push(part);
        return part;
    }
}
