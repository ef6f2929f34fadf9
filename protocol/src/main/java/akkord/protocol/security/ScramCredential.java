package akkord.protocol.security;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The stored form of a password (RFC 5802, section 3): enough to check it, but not to log in. */
@SuppressWarnings("ArrayRecordComponent") // compared by content, below
public record ScramCredential(
        ScramMechanism mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    private static final int SALT_BYTES = 24;
    private static final Pattern ENCODED = Pattern.compile("(SCRAM-SHA-\\d+)\\$(\\d{1,9}):(.+)\\$(.+):(.+)");

    /** With a new salt. Takes milliseconds on purpose: not for an event loop. */
    public static ScramCredential of(ScramMechanism mechanism, int iterations, String password) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return ofSaltedPassword(mechanism, iterations, salt, mechanism.saltedPassword(password, salt, iterations));
    }

    /** @param saltedPassword as Kafka's clients send it; not empty */
    public static ScramCredential ofSaltedPassword(
            ScramMechanism mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
        return new ScramCredential(
                mechanism,
                iterations,
                salt,
                mechanism.hash(mechanism.hmac(saltedPassword, "Client Key")),
                mechanism.hmac(saltedPassword, "Server Key"));
    }

    /**
     * Reads the result of {@link #encoded}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static ScramCredential decode(String text) {
        Matcher parts = ENCODED.matcher(text);
        if (!parts.matches()) throw new IllegalArgumentException("expected MECHANISM$ITERATIONS:SALT$KEY:KEY");
        Base64.Decoder base64 = Base64.getDecoder();
        return new ScramCredential(
                ScramMechanism.ofSaslName(parts.group(1))
                        .orElseThrow(() -> new IllegalArgumentException("unknown mechanism " + parts.group(1))),
                Integer.parseInt(parts.group(2)),
                base64.decode(parts.group(3)),
                base64.decode(parts.group(4)),
                base64.decode(parts.group(5)));
    }

    /** Returns the text form of RFC 5803. */
    public String encoded() {
        Base64.Encoder base64 = Base64.getEncoder();
        return mechanism.saslName() + "$" + iterations + ":" + base64.encodeToString(salt) + "$"
                + base64.encodeToString(storedKey) + ":" + base64.encodeToString(serverKey);
    }

    /** For PLAIN and basic credentials. Takes milliseconds on purpose: not for an event loop. */
    public boolean matches(String password) {
        byte[] salted = mechanism.saltedPassword(password, salt, iterations);
        return MessageDigest.isEqual(storedKey, ofSaltedPassword(mechanism, iterations, salt, salted).storedKey);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScramCredential that
                && mechanism == that.mechanism
                && iterations == that.iterations
                && Arrays.equals(salt, that.salt)
                && Arrays.equals(storedKey, that.storedKey)
                && Arrays.equals(serverKey, that.serverKey);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    /** Without the keys. */
    @Override
    public String toString() {
        return mechanism.saslName() + " with " + iterations + " iterations";
    }
}
