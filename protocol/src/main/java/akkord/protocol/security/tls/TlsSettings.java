package akkord.protocol.security.tls;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's {@code ssl.*} settings of one listener or client. Not a record, so that {@code toString} shows no password.
 */
public final class TlsSettings {

    private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    private final Function<String, @Nullable String> settings;

    /** Whether a server asks its clients for a certificate. */
    public enum ClientCertificate {
        NONE,
        REQUESTED,
        REQUIRED
    }

    private TlsSettings(Function<String, @Nullable String> settings) {
        this.settings = settings;
    }

    /** @param settings the text by Kafka's name; null for the default */
    public static TlsSettings of(Function<String, @Nullable String> settings) {
        return new TlsSettings(settings);
    }

    public ClientCertificate clientCertificate() {
        String word = text("ssl.client.auth");
        return word.isEmpty() ? ClientCertificate.NONE : ClientCertificate.valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** Versions before 1.2 are never among them, whatever is set. */
    public List<String> protocols() {
        List<String> named = list("ssl.enabled.protocols");
        return named.isEmpty()
                ? PROTOCOLS
                : PROTOCOLS.stream().filter(named::contains).toList();
    }

    /** Empty: the engine's choice. */
    public List<String> cipherSuites() {
        return list("ssl.cipher.suites");
    }

    /** How a client compares the server's name with its certificate; null: it does not. */
    public @Nullable String hostNameCheck() {
        String algorithm = settings.apply("ssl.endpoint.identification.algorithm");
        return algorithm != null && algorithm.isBlank() ? null : "HTTPS";
    }

    /** Empty where it is not set. */
    String text(String name) {
        String value = settings.apply(name);
        return value == null ? "" : value.strip();
    }

    private List<String> list(String name) {
        return Arrays.stream(text(name).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
