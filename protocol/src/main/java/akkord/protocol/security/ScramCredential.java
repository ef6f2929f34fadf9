package akkord.protocol.security;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stored form of a password (RFC 5802, section 3): enough to check it, but not to log in. */
@SuppressWarnings("ArrayRecordComponent") // compared by content, below
public record ScramCredential(
        ScramMechanism mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    private static final int SALT_BYTES = 24;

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
