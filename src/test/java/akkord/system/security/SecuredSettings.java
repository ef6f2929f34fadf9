package akkord.system.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A {@code server.properties} with its certificates and keys, for one node or several, and the settings of their Kafka clients. The Kafka
 * port and the gRPC port are SASL_SSL with every mechanism; {@link #ADMIN} is a user of PLAIN in the file.
 */
public final class SecuredSettings {

    public static final String ADMIN = "admin";
    public static final String ADMIN_PASSWORD = "secret-of-the-admin";
    public static final String CLUSTER_SECRET = "secret-of-the-cluster-0123456789abcdef";

    private static final int ITERATIONS = 4096;

    private final Path folder;
    private final Authority authority;
    private final TokenIssuer issuer = new TokenIssuer();
    private final Path keyStore;

    public SecuredSettings(Path folder) throws Exception {
        this.folder = folder;
        this.authority = new Authority(folder.resolve("authority"));
        this.keyStore = authority.issue("node").store();
    }

    /** The option of {@code akkord start} that names the file. @param more lines of it, which win; the Kafka port is the listener MAIN */
    public String option(String... more) throws IOException {
        String text = """
                inter.broker.listener.name=MAIN
                listener.security.protocol.map=MAIN:SASL_SSL
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
                listener.name.main.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_%s="%s";
                sasl.oauthbearer.jwks.endpoint.url=%s
                sasl.oauthbearer.expected.issuer=%s
                sasl.oauthbearer.expected.audience=%s
                group.initial.rebalance.delay.ms=0
                akkord.cluster.secret=%s
                akkord.tls.reload-interval=200ms
                """.formatted(
                keyStore,
                authority.certificate(),
                ADMIN,
                ADMIN_PASSWORD,
                Files.writeString(folder.resolve("jwks.json"), issuer.keys()).toUri(),
                TokenIssuer.NAME,
                TokenIssuer.AUDIENCE,
                CLUSTER_SECRET);
        return "--config=" + Files.writeString(folder.resolve("server.properties"), text + String.join("\n", more));
    }

    public Authority authority() {
        return authority;
    }

    public TokenIssuer issuer() {
        return issuer;
    }

    /** The nodes' PEM file; they notice when it changes. */
    public Path keyStore() {
        return keyStore;
    }

    /** Of a client that trusts the nodes and shows nothing. */
    public Map<String, Object> tls(String server) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                server,
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.certificate().toString()));
    }

    public Map<String, Object> certified(String server, Authority.Issued certificate) {
        Map<String, Object> client = tls(server);
        client.put("ssl.keystore.type", "PEM");
        client.put("ssl.keystore.location", certificate.store().toString());
        return client;
    }

    /** @param password the token, for OAUTHBEARER */
    public Map<String, Object> login(String server, String mechanism, String user, String password) {
        String module =
                switch (mechanism) {
                    case "PLAIN" -> "plain.Plain";
                    case "OAUTHBEARER" -> "oauthbearer.OAuthBearer";
                    default -> "scram.Scram";
                };
        Map<String, Object> client = tls(server);
        client.put("security.protocol", "SASL_SSL");
        client.put("sasl.mechanism", mechanism);
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%sLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(module, user, password));
        if (mechanism.equals("OAUTHBEARER"))
            client.put("sasl.login.callback.handler.class", TokenIssuer.GivenToken.class.getName());
        return client;
    }

    public Map<String, Object> admin(String server) {
        return login(server, "PLAIN", ADMIN, ADMIN_PASSWORD);
    }

    /** Has the controller keep it, for both kinds of SCRAM. */
    public static void addUser(Admin admin, String user, String password) throws Exception {
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512))
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            user, new ScramCredentialInfo(mechanism, ITERATIONS), password)))
                    .all()
                    .get();
    }

    /** {@code host:port} by name, also of listeners whose port the system has chosen. */
    public static Map<String, String> listeners(Admin admin, int node) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
        String all = admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get("advertised.listeners")
                .value();
        return Stream.of(all.split(","))
                .map(one -> one.split("://"))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }
}
