package akkord.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
import akkord.system.Eventually;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The keys for bearer tokens come from a server, by HTTPS. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("faults")
class IssuerKeysTest {

    @TempDir
    Path folder;

    private volatile TokenIssuer issuer;

    @Test
    void aNewKeyIsFetchedFromATrustedServerAndOutlastsIt() throws Exception {
        Authority authority = new Authority(folder.resolve("own"));
        Authority foreign = new Authority(folder.resolve("foreign"));
        issuer = new TokenIssuer();
        HttpsServer server = serve(authority.issue("issuer"));
        Authenticator checks = trusting(authority, server);
        try {
            assertThat(user(checks, "first")).isEqualTo("first");
            assertThatThrownBy(() -> user(trusting(foreign, server), "first"))
                    .hasCauseInstanceOf(RejectedExecutionException.class);
            issuer = new TokenIssuer();
            assertThat(user(checks, "second")).isEqualTo("second");
        } finally {
            server.stop(0);
        }
        assertThat(user(checks, "third")).isEqualTo("third");
    }

    @Test
    void aWithdrawnKeyEndsWithTheRefreshIntervalWhateverTheIssuerSaysOfCaching() throws Exception {
        Authority authority = new Authority(folder.resolve("own"));
        issuer = new TokenIssuer();
        String token = issuer.token("first");
        HttpsServer server = serve(authority.issue("issuer"));
        try {
            Authenticator checks = trusting(authority, server, "10000");
            assertThat(checks.bearer(token).toCompletableFuture().get().user()).isEqualTo("first");
            issuer = new TokenIssuer();
            long withdrawnMillis = System.currentTimeMillis();
            Eventually.holds(
                    "the interval has passed",
                    Duration.ofSeconds(30),
                    () -> System.currentTimeMillis() > withdrawnMillis + 1);

            assertThatThrownBy(() -> checks.bearer(token).toCompletableFuture().get())
                    .hasMessageContaining("not signed by a key");
        } finally {
            server.stop(0);
        }
    }

    private String user(Authenticator checks, String name) throws Exception {
        return checks.bearer(issuer.token(name)).toCompletableFuture().get().user();
    }

    private HttpsServer serve(Authority.Issued certificate) throws IOException {
        TlsContexts tls = TlsContexts.of(TlsSettings.of(
                Map.of("ssl.keystore.location", certificate.store().toString())::get));
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.current().context()));
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Cache-Control", "max-age=86400");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(issuer.keys().getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }

    private static Authenticator trusting(Authority authority, HttpsServer server) {
        return trusting(authority, server, "0");
    }

    private static Authenticator trusting(Authority authority, HttpsServer server, String backoffMillis) {
        BrokerSettings settings = BrokerSettings.of(Map.of(
                "security.inter.broker.protocol",
                "SASL_PLAINTEXT",
                "ssl.truststore.location",
                authority.certificate().toString(),
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                "sasl.oauthbearer.expected.audience",
                TokenIssuer.AUDIENCE,
                "sasl.oauthbearer.jwks.endpoint.url",
                "https://127.0.0.1:" + server.getAddress().getPort() + "/",
                "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                "1",
                "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
                backoffMillis));
        Config patient = ConfigFactory.parseString("akkord.authentication.jwks-timeout = 60 s")
                .withFallback(ConfigFactory.defaultReference());
        return NodeSecurity.of(settings, patient, Optional.empty(), () -> SecurityImage.EMPTY)
                .interBroker()
                .authenticator();
    }
}
