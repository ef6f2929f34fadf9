package akkord.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
import akkord.sharding.settings.HostPort;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** A certificate authority of a test, run by the program openssl. Its certificates fit the addresses of this machine's loopback. */
public final class Authority {

    public static final String STORE_PASSWORD = "secret-of-the-store";

    private static final String OPENSSL = "/usr/bin/openssl";
    private static final String EC = "ec -pkeyopt ec_paramgen_curve:P-256";
    private static final String SETTINGS = """
            [ca]
            default_ca = own
            [own]
            certificate = ca.crt
            private_key = ca.key
            database = index
            new_certs_dir = .
            rand_serial = yes
            unique_subject = no
            default_md = sha256
            policy = names
            x509_extensions = hosts
            [names]
            organizationName = supplied
            commonName = supplied
            [hosts]
            subjectAltName = DNS:localhost, IP:127.0.0.1, IP:::1
            """;

    private final Path folder;

    /**
     * PEM files of the subject {@code CN=name,O=Tests}.
     *
     * @param store both in one, for {@code ssl.keystore.location}
     */
    public record Issued(Path key, Path certificate, Path store) {}

    /** @param folder is made */
    public Authority(Path folder) throws IOException {
        Debian.needs("openssl", OPENSSL);
        this.folder = Files.createDirectories(folder);
        Files.writeString(folder.resolve("ca.cnf"), SETTINGS);
        Files.writeString(folder.resolve("index"), "");
        openssl("req -x509 -newkey " + EC
                + " -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=Tests -addext keyUsage=keyCertSign");
    }

    /** Its own, as PEM: what is to be trusted. All authorities have the same name. */
    public Path certificate() {
        return folder.resolve("ca.crt");
    }

    public Issued issue(String name) throws IOException {
        return issue(name, EC, "-days 2");
    }

    public Issued issueRsa(String name) throws IOException {
        return issue(name, "rsa:2048", "-days 2");
    }

    public Issued issue(String name, KeyKind kind) throws IOException {
        if (kind == KeyKind.DSA && !Files.exists(folder.resolve("dsa.parameters")))
            openssl("dsaparam -out dsa.parameters 2048");
        return issue(name, kind.newKeyOption, "-days 2");
    }

    public Issued issueExpired(String name) throws IOException {
        return issue(name, EC, "-enddate 20200102000000Z");
    }

    /** Of what was issued under that name, with {@link #STORE_PASSWORD}. */
    public Path pkcs12(String name) {
        openssl("pkcs12 -export -in %1$s.crt -inkey %1$s.key -out %1$s.p12 -passout pass:%2$s"
                .formatted(name, STORE_PASSWORD));
        return folder.resolve(name + ".p12");
    }

    private synchronized Issued issue(String name, String key, String until) throws IOException {
        openssl("req -newkey %2$s -nodes -keyout %1$s.key -out %1$s.csr -subj /O=Tests/CN=%1$s".formatted(name, key));
        openssl("ca -batch -notext -config ca.cnf -in %1$s.csr -out %1$s.crt -startdate 20200101000000Z %2$s"
                .formatted(name, until));
        Issued issued =
                new Issued(folder.resolve(name + ".key"), folder.resolve(name + ".crt"), folder.resolve(name + ".pem"));
        Files.writeString(issued.store(), Files.readString(issued.key()) + Files.readString(issued.certificate()));
        return issued;
    }

    /** Runs it in this authority's folder; what it has printed. */
    String openssl(String arguments) {
        Ran ran = Ran.of(new ProcessBuilder((OPENSSL + " " + arguments).split(" ")).directory(folder.toFile()));
        assertThat(ran.exitCode()).as("%s", ran).isZero();
        return ran.out();
    }

    /** The subject of the certificate that a server shows, which must be of this authority. */
    public String subjectAt(String server) throws IOException {
        try (SSLSocket socket = connect(server, Map.of())) {
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    /** @param more settings {@code ssl.*} of the client */
    SSLSocket connect(String server, Map<String, String> more) throws IOException {
        HostPort at = HostPort.parse(server);
        return (SSLSocket) context(more).getSocketFactory().createSocket(at.host(), at.port());
    }

    SSLContext context(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("ssl.truststore.location", certificate().toString());
        return TlsContexts.of(TlsSettings.of(settings::get)).current().context();
    }
}
