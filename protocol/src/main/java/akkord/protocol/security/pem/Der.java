package akkord.protocol.security.pem;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.KeyException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/** The few lines of ASN.1's distinguished encoding (X.690) that it takes to wrap and unwrap a key; the JDK has no public API for it. */
public final class Der {

    public static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    public static final int UTC_TIME = 0x17;
    public static final int GENERALIZED_TIME = 0x18;
    public static final int SEQUENCE = 0x30;

    private static final int LONG_FORM = 0x80;

    private Der() {}

    public static byte[] of(int tag, byte[]... contents) {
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
    public static byte[] algorithmOf(PublicKey key) throws KeyException {
        return of(SEQUENCE, read(key.getEncoded()).child(0).contents());
    }

    /** One encoded value. Its methods throw {@link KeyException} if the value does not have the expected form. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Value(int tag, byte[] contents) {

        List<Value> children() throws KeyException {
            List<Value> children = new ArrayList<>();
            for (ByteBuffer in = ByteBuffer.wrap(as(SEQUENCE)); in.hasRemaining(); ) children.add(next(in));
            return children;
        }

        Value child(int index) throws KeyException {
            List<Value> children = children();
            if (index >= children.size()) throw malformed();
            return children.get(index);
        }

        BigInteger integer() throws KeyException {
            return new BigInteger(1, as(INTEGER));
        }

        /** In dotted form. */
        String objectIdentifier() throws KeyException {
            StringJoiner dotted = new StringJoiner(".");
            long arc = 0;
            for (byte digit : as(OBJECT_IDENTIFIER)) {
                arc = (arc << 7) | (digit & 0x7F);
                if (digit < 0) continue;
                // the first number holds two arcs
                dotted.add(dotted.length() == 0 ? arc / 40 + "." + arc % 40 : Long.toString(arc));
                arc = 0;
            }
            return dotted.toString();
        }

        byte[] as(int expectedTag) throws KeyException {
            if (tag != expectedTag) throw malformed();
            return contents;
        }
    }

    /** @throws KeyException if the bytes are not exactly one value */
    static Value read(byte[] bytes) throws KeyException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Value value = next(in);
        if (in.hasRemaining()) throw malformed();
        return value;
    }

    private static Value next(ByteBuffer in) throws KeyException {
        if (in.remaining() < 2) throw malformed();
        int tag = Byte.toUnsignedInt(in.get());
        int length = Byte.toUnsignedInt(in.get());
        if (length >= LONG_FORM) {
            int digits = length - LONG_FORM;
            if (digits >= Integer.BYTES || digits > in.remaining()) throw malformed();
            for (length = 0; digits > 0; digits--) length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.get());
        }
        if (length > in.remaining()) throw malformed();
        byte[] contents = new byte[length];
        in.get(contents);
        return new Value(tag, contents);
    }

    private static KeyException malformed() {
        return new KeyException("the private key is damaged or cut short");
    }
}
