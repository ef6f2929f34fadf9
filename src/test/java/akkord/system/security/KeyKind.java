package akkord.system.security;

/** The kinds of key that Kafka's TLS accepts on JDK 17. */
public enum KeyKind {
    RSA("rsa:2048"),
    RSA_PSS("rsa-pss -pkeyopt rsa_keygen_bits:2048"),
    P_256("ec -pkeyopt ec_paramgen_curve:P-256"),
    P_384("ec -pkeyopt ec_paramgen_curve:P-384"),
    P_521("ec -pkeyopt ec_paramgen_curve:P-521"),
    ED25519("ed25519"),
    ED448("ed448"),
    /** Only with TLS 1.2, and where the JDK has not disabled it. */
    DSA("dsa:dsa.parameters");

    /** For {@code openssl req -newkey}. */
    final String newKeyOption;

    KeyKind(String newKeyOption) {
        this.newKeyOption = newKeyOption;
    }
}
