package akkord.protocol.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions that passwords are kept with (RFC 5802, RFC 7677). */
public enum ScramMechanism {
    SCRAM_SHA_256(1, 256),
    SCRAM_SHA_512(2, 512);

    /** Kafka's bounds. */
    public static final int ITERATIONS_MIN = 4096;

    public static final int ITERATIONS_MAX = 16384;

    private final byte code;
    private final int bits;

    ScramMechanism(int code, int bits) {
        this.code = (byte) code;
        this.bits = bits;
    }

    /** In Kafka's requests. */
    public byte code() {
        return code;
    }

    /** As SASL calls it: SCRAM-SHA-256. */
    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    public static Optional<ScramMechanism> ofSaslName(String name) {
        return Arrays.stream(values())
                .filter(mechanism -> mechanism.saslName().equals(name))
                .findFirst();
    }

    byte[] saltedPassword(String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException missing) {
            throw unavailable(missing);
        }
    }

    public byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException missing) {
            throw unavailable(missing);
        }
    }

    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException missing) {
            throw unavailable(missing);
        }
    }

    private IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException("this Java runtime cannot compute " + saslName(), cause);
    }
}
