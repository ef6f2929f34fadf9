package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MirrorImage;
import com.google.common.collect.Sets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/**
 * The client properties of a mirror. Only those of TLS and SASL that hold their values themselves are accepted: a property that names
 * a file or a class would let its author read files of the nodes, or run code on them.
 */
public final class SourceProperties {

    /** The login at the schema registry, under the names of Confluent's clients. */
    private static final String REGISTRY_USER = "basic.auth.user.info";

    private static final String REGISTRY_TOKEN = "bearer.auth.token";
    private static final String JAAS = "sasl.jaas.config";
    private static final int CHARS_MAX = 32_000;

    private static final Set<String> ACCEPTED = Sets.union(
            SourceLogin.OPTIONS.keySet(),
            Set.of(
                    "security.protocol",
                    "sasl.mechanism",
                    JAAS,
                    "ssl.protocol",
                    "ssl.enabled.protocols",
                    "ssl.cipher.suites",
                    "ssl.endpoint.identification.algorithm",
                    "ssl.truststore.certificates",
                    "ssl.keystore.key",
                    "ssl.keystore.certificate.chain",
                    "ssl.key.password",
                    "client.id",
                    REGISTRY_USER,
                    REGISTRY_TOKEN));

    private static final Set<String> PROTOCOLS = Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    /** The login modules of each mechanism. */
    private static final Map<String, String> MODULES = Map.of(
            "PLAIN",
            ".*(Plain|Scram)",
            "SCRAM-SHA-256",
            ".*(Plain|Scram)",
            "SCRAM-SHA-512",
            ".*(Plain|Scram)",
            "OAUTHBEARER",
            ".*OAuthBearer",
            "GSSAPI",
            ".*Krb5");

    private static final Pattern SERVER = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[\\w.-]+):(\\d{1,5})");

    /** Checked here, because Kafka's parser quotes the token at which it fails, and loads any class that is named. */
    private static final Pattern LOGIN = Pattern.compile(
            "\\s*(com\\.sun\\.security\\.auth\\.module\\.Krb5|org\\.apache\\.kafka\\.common\\.security\\."
                    + "(?:plain\\.Plain|scram\\.Scram|oauthbearer\\.OAuthBearer))LoginModule\\s+required"
                    + "(\\s+[A-Za-z]\\w*\\s*=\\s*(\"(?:[^\"\\\\\\r\\n]|\\\\.)*+\"|'(?:[^'\\\\\\r\\n]|\\\\.)*+'|[A-Za-z][\\w.-]*+))*+\\s*;\\s*");

    private SourceProperties() {}

    /** @throws RefusedException INVALID_CONFIG, with a message that quotes no value of a property */
    public static void check(MirrorImage.Source source) {
        servers(source);
        Map<String, String> properties = source.properties();
        for (String name : new TreeSet<>(properties.keySet()))
            if (!ACCEPTED.contains(name))
                throw invalid("a mirror does not take the client property " + name + "; it takes "
                        + String.join(", ", new TreeSet<>(ACCEPTED)));
        if (properties.values().stream().mapToLong(String::length).sum() > CHARS_MAX)
            throw invalid("the client properties have more than " + CHARS_MAX
                    + " characters: trust only the source's authority");
        String protocol =
                properties.getOrDefault("security.protocol", "PLAINTEXT").trim().toUpperCase(Locale.ROOT);
        if (!PROTOCOLS.contains(protocol))
            throw invalid("security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
        if (!protocol.startsWith("SASL")) return;
        String modules = MODULES.get(mechanism(properties));
        if (modules == null)
            throw invalid("sasl.mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
        Matcher entry = LOGIN.matcher(properties.getOrDefault(JAAS, ""));
        if (!entry.matches() || !entry.group(1).matches(modules))
            throw invalid(JAAS + " must be like: org.apache.kafka.common.security.scram.ScramLoginModule required"
                    + " username=\"NAME\" password=\"PASSWORD\"; with the login module of sasl.mechanism");
        String problem = SourceLogin.problem(mechanism(properties), login(properties));
        if (problem != null) throw invalid(problem);
    }

    /** Kafka's default is GSSAPI. */
    public static String mechanism(Map<String, String> properties) {
        return properties.getOrDefault("sasl.mechanism", "GSSAPI").trim();
    }

    /** The value of the header Authorization for the source's schema registry; null if there is no login. */
    public static @Nullable String registryAuthorization(MirrorImage.Source source) {
        String user = source.properties().get(REGISTRY_USER);
        if (user != null)
            return "Basic " + Base64.getEncoder().encodeToString(user.trim().getBytes(StandardCharsets.UTF_8));
        String token = source.properties().get(REGISTRY_TOKEN);
        return token == null ? null : "Bearer " + token.replaceAll("[^!-~]", "");
    }

    /** The authorities of the client's trust store as PEM; empty if it has none. */
    public static String authorities(MirrorImage.Source source) {
        return source.properties().getOrDefault("ssl.truststore.certificates", "");
    }

    /** The options of the SASL login among checked properties; empty without SASL. */
    public static Map<String, String> login(Map<String, String> properties) {
        Map<String, String> options = new HashMap<>();
        if (!properties
                .getOrDefault("security.protocol", "")
                .toUpperCase(Locale.ROOT)
                .contains("SASL")) return options;
        JaasContext.loadClientContext(Map.of(JAAS, new Password(properties.get(JAAS))))
                .configurationEntries()
                .get(0)
                .getOptions()
                .forEach((name, value) -> options.put(name, String.valueOf(value)));
        SourceLogin.OPTIONS.forEach((property, option) -> {
            if (properties.containsKey(property)) options.put(option, properties.get(property));
        });
        return options;
    }

    /** With negative ids, which no broker has. */
    static List<org.apache.kafka.common.Node> servers(MirrorImage.Source source) {
        List<org.apache.kafka.common.Node> nodes = new ArrayList<>();
        for (String server : source.servers().split(",", -1)) {
            Matcher parts = SERVER.matcher(server.trim());
            int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
            if (port < 1 || port > 65_535 || source.servers().length() > 2_000)
                throw invalid("the source must be HOST:PORT, or several separated by commas");
            nodes.add(new org.apache.kafka.common.Node(
                    -1 - nodes.size(), parts.group(1).replaceAll("[\\[\\]]", ""), port));
        }
        return nodes;
    }

    static AbstractConfig config(MirrorImage.Source source) {
        Map<String, Object> all = new HashMap<>(source.properties());
        Map<String, String> login = login(source.properties());
        if (!login.isEmpty()) all.putAll(SourceLogin.overrides(mechanism(source.properties()), login));
        all.put("bootstrap.servers", source.servers());
        if (all.containsKey("ssl.truststore.certificates")) all.put("ssl.truststore.type", "PEM");
        if (all.containsKey("ssl.keystore.key")) all.put("ssl.keystore.type", "PEM");
        return new AbstractConfig(AdminClientConfig.configDef(), all, false);
    }

    private static RefusedException invalid(String sentence) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, sentence);
    }
}
