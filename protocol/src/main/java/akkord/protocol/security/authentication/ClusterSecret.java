package akkord.protocol.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.security.ScramMechanism;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The secret that all nodes of a cluster share. It is never sent; each use derives its own value from it by
 * HMAC-SHA-256.
 */
public final class ClusterSecret {

    /** Anyone who can reach the cluster port can test guesses offline. */
    public static final int CHARS_MIN = 32;

    /** Twice the default limit on the clock skew between nodes. */
    private static final Duration TOKEN_LIFE = Duration.ofMinutes(10);

    private static final Pattern TOKEN = Pattern.compile("(\\d{1,15})\\.(\\p{XDigit}+)");

    private final List<String> secrets;
    private final boolean isTemporary;
    private final Clock clock;

    private ClusterSecret(List<String> secrets, boolean isTemporary, Clock clock) {
        this.secrets = secrets;
        this.isTemporary = isTemporary;
        this.clock = clock;
    }

    /**
     * @param text a secret a line: the first is used and all are accepted, so that nodes can move to a new one in turn
     * @throws IllegalArgumentException one is too short
     */
    public static ClusterSecret of(String text, Clock clock) {
        List<String> secrets =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        if (secrets.isEmpty() || secrets.stream().anyMatch(secret -> secret.length() < CHARS_MIN))
            throw new IllegalArgumentException("the cluster's secret must have at least " + CHARS_MIN
                    + " characters that nobody can guess: make one with `openssl rand -hex 32`");
        return new ClusterSecret(secrets, false, clock);
    }

    /** A random secret for a single node, which is forgotten when the node stops. */
    public static ClusterSecret temporary(Clock clock) {
        return new ClusterSecret(List.of(Nonces.next()), true, clock);
    }

    /** Whether the secret is forgotten when the node stops, so that nothing stored may be encrypted with it. */
    public boolean isTemporary() {
        return isTemporary;
    }

    /** 32 bytes of each secret, for the keys of the cluster port. */
    public List<byte[]> seeds() {
        return keys("key of the cluster port");
    }

    /** 32 bytes of each secret for that purpose, those of the secret in use first. */
    public List<byte[]> keys(String purpose) {
        return secrets.stream().map(secret -> derived(secret, purpose)).toList();
    }

    /** Signs {@code statement} with the secret, which proves that it comes from a node. */
    public String proof(String statement) {
        return proof(secrets.get(0), statement);
    }

    public boolean isProof(String proof, String statement) {
        return secrets.stream()
                .anyMatch(secret ->
                        MessageDigest.isEqual(proof(secret, statement).getBytes(UTF_8), proof.getBytes(UTF_8)));
    }

    /** A token for the header of one call. An eavesdropper could replay it for some minutes, for that method. */
    public String token(String method) {
        long now = clock.millis();
        return now + "." + proof("token " + now + " " + method);
    }

    public boolean accepts(String token, String method) {
        Matcher parts = TOKEN.matcher(token);
        return parts.matches()
                && Math.abs(clock.millis() - Long.parseLong(parts.group(1))) <= TOKEN_LIFE.toMillis()
                && isProof(parts.group(2), "token " + parts.group(1) + " " + method);
    }

    private static String proof(String secret, String statement) {
        return HexFormat.of().formatHex(derived(secret, "proof of " + statement));
    }

    private static byte[] derived(String secret, String purpose) {
        return ScramMechanism.SCRAM_SHA_256.hmac(secret.getBytes(UTF_8), purpose);
    }
}
