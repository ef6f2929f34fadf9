package akkord.protocol.security.authentication;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates unguessable random strings. */
public final class Nonces {

    private static final int BYTES = 32;
    private static final SecureRandom CHANCE = new SecureRandom();

    private Nonces() {}

    /** 256 bits, as hexadecimal digits. */
    public static String next() {
        byte[] bytes = new byte[BYTES];
        CHANCE.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
