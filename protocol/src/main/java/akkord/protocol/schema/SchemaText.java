package akkord.protocol.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A schema's text in UTF-8. A long text is compressed, so that it fits one message between nodes.
 *
 * @param bytes must not be changed
 * @param length of the uncompressed bytes, which are compressed if this exceeds {@link #PLAIN_BYTES_MAX}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; fingerprints are
public record SchemaText(byte[] bytes, int length) {

    /** Part of the stored form. */
    public static final int PLAIN_BYTES_MAX = 8 << 10;

    public static SchemaText of(String text) {
        byte[] plain = text.getBytes(UTF_8);
        return new SchemaText(plain.length > PLAIN_BYTES_MAX ? Deflation.deflate(plain) : plain, plain.length);
    }

    public String decoded() {
        return new String(length > PLAIN_BYTES_MAX ? Deflation.inflate(bytes) : bytes, UTF_8);
    }
}
