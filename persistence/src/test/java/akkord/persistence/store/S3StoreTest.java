package akkord.persistence.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The requests that a bucket gets, against a small server on the loopback address. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class S3StoreTest {

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeAll
    static void askNoMetadataService() {
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) one.close();
    }

    private ObjectStore store(String settings, HttpHandler handler) throws IOException {
        return store(
                HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0), "http://127.0.0.1", settings, handler);
    }

    private ObjectStore store(HttpServer server, String host, String settings, HttpHandler handler) throws IOException {
        server.createContext("/", handler);
        server.start();
        open.add(() -> server.stop(0));
        ObjectStore store = StoreSettings.from(ConfigFactory.parseString(
                                "akkord.store { bucket = b, region = us-east-1, access-key-id = a, secret-access-key = s, endpoint = \""
                                        + host + ":" + server.getAddress().getPort() + "\", " + settings + " }")
                        .withFallback(ConfigFactory.defaultReference()))
                .open();
        open.add(store);
        return store;
    }

    private void answerAsVersionedBucket(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        StringBuilder request = new StringBuilder(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        for (String header :
                List.of("server-side-encryption", "server-side-encryption-aws-kms-key-id", "storage-class"))
            for (String value : exchange.getRequestHeaders().getOrDefault("x-amz-" + header, List.of()))
                request.append(' ').append(value);
        requests.add(request.toString());
        exchange.getResponseHeaders().add("x-amz-version-id", "v" + requests.size());
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    @Test
    void anUploadThatTheStoreStopsReadingFails() throws IOException {
        ObjectStore store = store("timeout = 200 ms", neverRead -> {});

        assertThatThrownBy(() -> store.put("segment.log", Content.of(new byte[24 << 20])))
                .isInstanceOfSatisfying(StoreException.class, failed -> assertThat(failed.kind())
                        .isEqualTo(StoreException.Kind.UNAVAILABLE));
    }

    @Test
    void allObjectsAreEncryptedAndRecordsGetTheStorageClass() throws IOException {
        ObjectStore store = store(
                "server-side-encryption = \"aws:kms\", kms-key-id = key-1, storage-class = STANDARD_IA",
                this::answerAsVersionedBucket);

        store.put("0.log", Content.of(new byte[1]));
        store.put("0.index", Content.of(new byte[1]));

        assertThat(requests).containsExactly("PUT /b/0.log aws:kms key-1 STANDARD_IA", "PUT /b/0.index aws:kms key-1");
    }

    @Test
    void aShortLivedObjectLeavesNoVersionAndNoDeleteMarker() throws IOException {
        ObjectStore store = store("prefix = \"\"", this::answerAsVersionedBucket);

        store.putShortLived("claim", Content.of(new byte[1]));
        store.putShortLived("claim", Content.of(new byte[1]));
        store.delete("claim");

        assertThat(requests)
                .containsExactly(
                        "PUT /b/claim", "PUT /b/claim", "DELETE /b/claim?versionId=v1", "DELETE /b/claim?versionId=v2");
    }

    @Test
    void anUploadThatTheStoreStopsReadingFailsOverTlsToo(@TempDir Path folder) throws Exception {
        SSLContext tls = selfSigned(folder.resolve("keys.p12"));
        SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
        HttpsURLConnection.setDefaultSSLSocketFactory(tls.getSocketFactory());
        open.add(() -> HttpsURLConnection.setDefaultSSLSocketFactory(usual));
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        ObjectStore store = store(server, "https://127.0.0.1", "timeout = 2 s", neverRead -> requests.add("PUT"));

        assertThatThrownBy(() -> store.put("segment.log", Content.of(new byte[24 << 20])))
                .isInstanceOf(StoreException.class);
        assertThat(requests).isNotEmpty();
    }

    @Test
    void aCertificateThatIsNotTrustedIsAWrongSetting(@TempDir Path folder) throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSigned(folder.resolve("keys.p12"))));
        ObjectStore store = store(server, "https://127.0.0.1", "timeout = 1 m", this::answerAsVersionedBucket);

        assertThatThrownBy(() -> StoreCheck.run(store))
                .hasMessageContaining("javax.net.ssl.trustStore")
                .isInstanceOfSatisfying(StoreException.class, failed -> assertThat(failed.kind())
                        .isEqualTo(StoreException.Kind.MISCONFIGURED));
    }

    private static SSLContext selfSigned(Path file) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=store",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        "changeit")
                .start()
                .waitFor();
        KeyStore store = KeyStore.getInstance(file.toFile(), "changeit".toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, "changeit".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return tls;
    }

    /** The server is also the proxy for the bucket's host, so that name is never resolved. */
    @Test
    void aVirtualHostedBucketIsNamedInTheHostInsteadOfThePath() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        ProxySelector usual = ProxySelector.getDefault();
        open.add(() -> ProxySelector.setDefault(usual));
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return List.of(
                        String.valueOf(uri.getHost()).endsWith(".localhost")
                                ? new Proxy(Proxy.Type.HTTP, server.getAddress())
                                : Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
        });

        store(
                        server,
                        "http://store.localhost",
                        "virtual-hosted = true, bucket = records",
                        this::answerAsVersionedBucket)
                .put("0.log", Content.of(new byte[1]));

        assertThat(requests)
                .containsExactly("PUT http://records.store.localhost:"
                        + server.getAddress().getPort() + "/0.log");
    }
}
