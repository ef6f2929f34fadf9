package akkord.protocol.security.tls;

import java.util.Locale;

/** The values of {@code akkord.tls.engine}: which implementation encrypts at the Kafka port. */
public enum TlsEngine {
    /** BoringSSL wherever no peer is refused because of it. */
    AUTO,
    JDK,
    /** BoringSSL also at listeners that ask for certificates, whose clients then need keys of RSA, P-256 or P-384. */
    BORINGSSL;

    /** @throws IllegalArgumentException if there is no engine of that name */
    public static TlsEngine named(String name) {
        for (TlsEngine engine : values())
            if (engine.name().toLowerCase(Locale.ROOT).equals(name)) return engine;
        throw new IllegalArgumentException("akkord.tls.engine is \"" + name + "\"; it may be auto, jdk or boringssl");
    }
}
