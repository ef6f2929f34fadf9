package akkord.protocol.door.amqp.v10.message;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Encoded;
import com.google.protobuf.ByteString;
import java.util.List;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** The sections of a message, in the order of their descriptor codes, which is also their order in a message. */
enum SectionType {
    HEADER("amqp:header:list"),
    DELIVERY_ANNOTATIONS("amqp:delivery-annotations:map"),
    MESSAGE_ANNOTATIONS("amqp:message-annotations:map"),
    PROPERTIES("amqp:properties:list"),
    APPLICATION_PROPERTIES("amqp:application-properties:map"),
    DATA("amqp:data:binary"),
    SEQUENCE("amqp:amqp-sequence:list"),
    VALUE("amqp:amqp-value:*"),
    FOOTER("amqp:footer:map");

    private static final int FIRST_CODE = 0x70;
    private static final int DESCRIPTOR_BYTES_MAX = 64;
    private static final List<SectionType> ALL = List.of(values());

    private final String symbol;

    SectionType(String symbol) {
        this.symbol = symbol;
    }

    /** @throws AmqpException if no section starts at {@code from} */
    static SectionType at(ByteString message, int from) {
        boolean isDescribed = message.byteAt(from) == EncodingCodes.DESCRIBED_TYPE_INDICATOR;
        int end = isDescribed ? Encoded.end(message, from + 1) : from;
        if (isDescribed && end - from <= DESCRIPTOR_BYTES_MAX) {
            Object descriptor = message.byteAt(from + 1) == EncodingCodes.SMALLULONG
                    ? UnsignedLong.valueOf(message.byteAt(from + 2))
                    : Codec.AMQP.decode(message.substring(from + 1, end));
            for (SectionType type : ALL)
                if (descriptor instanceof UnsignedLong code
                        ? code.longValue() == type.code()
                        : descriptor instanceof Symbol name && name.toString().equals(type.symbol)) return type;
        }
        throw AmqpException.malformed("the message holds a value that is no section");
    }

    byte code() {
        return (byte) (FIRST_CODE + ordinal());
    }

    boolean isBeforeBody() {
        return compareTo(DATA) < 0;
    }
}
