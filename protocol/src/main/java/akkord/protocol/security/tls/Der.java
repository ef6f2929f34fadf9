package akkord.protocol.security.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;

/** The few lines of ASN.1's distinguished encoding (X.690) that it takes to wrap a key; the JDK has no public writer. */
final class Der {

    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;

    private static final int LONG_FORM = 0x80;

    private Der() {}

    static byte[] of(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int digits = Math.max(1, Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE);
        if (length >= LONG_FORM) out.write(LONG_FORM | digits);
        for (int digit = digits - 1; digit >= 0; digit--) out.write(length >> (Byte.SIZE * digit));
        for (byte[] part : contents) out.writeBytes(part);
        return out.toByteArray();
    }

    /** The AlgorithmIdentifier, with which the encoding of a public key begins. */
    static byte[] algorithmOf(PublicKey key) {
        ByteBuffer in = ByteBuffer.wrap(key.getEncoded());
        enter(in);
        int from = in.position();
        int length = enter(in);
        return Arrays.copyOfRange(key.getEncoded(), from, in.position() + length);
    }

    /** Goes past tag and length; the length. */
    private static int enter(ByteBuffer in) {
        in.get();
        int first = Byte.toUnsignedInt(in.get());
        if (first < LONG_FORM) return first;
        int length = 0;
        for (int left = first - LONG_FORM; left > 0; left--)
            length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.get());
        return length;
    }
}
