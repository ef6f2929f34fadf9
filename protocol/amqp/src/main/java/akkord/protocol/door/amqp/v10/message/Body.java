package akkord.protocol.door.amqp.v10.message;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Encoded;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.Nullable;

/**
 * A message's body as it is stored. Bytes and text are stored bare, so that other protocols can read them.
 *
 * @param format for {@link Property#BODY_FORMAT}; null for one data section
 */
record Body(@Nullable String format, ByteString bytes) {

    /** An amqp-value section with a string. */
    private static final String STRING = "string";

    /** An amqp-value section with binary data. */
    private static final String BINARY = "binary";

    /** Any other sections, and the footer, in AMQP's encoding. The node never decodes them. */
    private static final String ENCODED = "encoded";

    private static final int PREFIX_BYTES = 8;

    /** @param sections all that follow the application properties */
    static Body of(ByteString sections) {
        if (checkedCount(sections) != 1) return new Body(ENCODED, sections);
        SectionType type = SectionType.at(sections, 0);
        int codeAt = Encoded.end(sections, 1);
        byte code = sections.byteAt(codeAt);
        boolean isBinary = code == EncodingCodes.VBIN8 || code == EncodingCodes.VBIN32;
        boolean isString = code == EncodingCodes.STR8 || code == EncodingCodes.STR32;
        if (type == SectionType.DATA && !isBinary) throw AmqpException.malformed("a data section must be binary");
        if (!(isBinary || isString) || (type != SectionType.DATA && type != SectionType.VALUE))
            return new Body(ENCODED, sections);
        int sizeBytes = code == EncodingCodes.VBIN8 || code == EncodingCodes.STR8 ? 1 : Integer.BYTES;
        return new Body(
                type == SectionType.DATA ? null : isBinary ? BINARY : STRING,
                sections.substring(codeAt + 1 + sizeBytes));
    }

    /** Any producer can set the format, so bytes that do not fit it become a data section. */
    ByteString sections() {
        if (ENCODED.equals(format) && isEncoded()) return bytes;
        if (STRING.equals(format) && bytes.isValidUtf8()) return section(SectionType.VALUE, EncodingCodes.STR32);
        return section(BINARY.equals(format) ? SectionType.VALUE : SectionType.DATA, EncodingCodes.VBIN32);
    }

    private boolean isEncoded() {
        try {
            checkedCount(bytes);
            return true;
        } catch (AmqpException malformed) {
            return false;
        }
    }

    private ByteString section(SectionType type, byte code) {
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES)
                .put(EncodingCodes.DESCRIBED_TYPE_INDICATOR)
                .put(EncodingCodes.SMALLULONG)
                .put(type.code())
                .put(code)
                .putInt(bytes.size());
        return ByteString.copyFrom(prefix.flip()).concat(bytes);
    }

    private static int checkedCount(ByteString sections) {
        int count = 0;
        for (int at = 0; at < sections.size(); at = Encoded.end(sections, at), count++)
            if (SectionType.at(sections, at).isBeforeBody())
                throw AmqpException.malformed("the message's sections are out of order");
        return count;
    }
}
