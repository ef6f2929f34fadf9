package akkord.protocol.door.amqp.v091.frame;

import akkord.protocol.queue.field.Unsigned;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the fields of a frame. A table's value of a type that {@link FieldReader} does not list is written as its text. */
public final class FieldWriter {

    public static final int SHORT_STRING_BYTES_MAX = 255;

    private final ByteBuf out;

    public FieldWriter(ByteBuf out) {
        this.out = out;
    }

    public static boolean isShortString(String text) {
        return text.length() <= SHORT_STRING_BYTES_MAX / 3 || ByteBufUtil.utf8Bytes(text) <= SHORT_STRING_BYTES_MAX;
    }

    public FieldWriter octet(int value) {
        out.writeByte(value);
        return this;
    }

    /** A bit that has an octet to itself. */
    public FieldWriter bit(boolean value) {
        return octet(value ? 1 : 0);
    }

    public FieldWriter shortInt(int value) {
        out.writeShort(value);
        return this;
    }

    public FieldWriter longInt(long value) {
        out.writeInt((int) value);
        return this;
    }

    /** A number of messages or consumers, capped at the largest that all clients read correctly. */
    public FieldWriter count(long value) {
        return longInt(Math.min(value, Integer.MAX_VALUE));
    }

    public FieldWriter longLong(long value) {
        out.writeLong(value);
        return this;
    }

    /** A longer text is cut after the last whole character that fits. */
    public FieldWriter shortString(String text) {
        int start = out.writerIndex() + 1;
        out.writeByte(0);
        int length = ByteBufUtil.writeUtf8(out, text);
        if (length > SHORT_STRING_BYTES_MAX) {
            length = SHORT_STRING_BYTES_MAX;
            while ((out.getByte(start + length) & 0xc0) == 0x80) length--;
            out.writerIndex(start + length);
        }
        out.setByte(start - 1, length);
        return this;
    }

    public FieldWriter longString(String text) {
        int start = beginLength();
        ByteBufUtil.writeUtf8(out, text);
        return endLength(start);
    }

    public FieldWriter table(Map<?, ?> table) {
        int start = beginLength();
        table.forEach((name, value) -> shortString(String.valueOf(name)).value(value));
        return endLength(start);
    }

    private FieldWriter array(List<?> array) {
        int start = beginLength();
        array.forEach(this::value);
        return endLength(start);
    }

    FieldWriter value(@Nullable Object value) {
        if (value == null) return octet('V');
        if (value instanceof String text) return octet('S').longString(text);
        if (value instanceof Boolean flag) return octet('t').bit(flag);
        if (value instanceof Byte number) return octet('b').octet(number);
        if (value instanceof Short number) return octet('s').shortInt(number);
        if (value instanceof Integer number) return octet('I').longInt(number);
        if (value instanceof Long number) return octet('l').longLong(number);
        if (value instanceof Unsigned number && number.value() >= 0)
            return octet('l').longLong(number.value());
        if (value instanceof Float number) return octet('f').longInt(Float.floatToRawIntBits(number));
        if (value instanceof Double number) return octet('d').longLong(Double.doubleToRawLongBits(number));
        if (value instanceof BigDecimal number && fitsDecimal(number))
            return octet('D')
                    .octet(number.scale())
                    .longInt(number.unscaledValue().longValue());
        if (value instanceof Instant time) return octet('T').longLong(time.getEpochSecond());
        if (value instanceof ByteString bytes)
            return octet('x').longInt(bytes.size()).bytes(bytes);
        if (value instanceof List<?> array) return octet('A').array(array);
        if (value instanceof Map<?, ?> table) return octet('F').table(table);
        return octet('S').longString(value.toString());
    }

    FieldWriter bytes(ByteString bytes) {
        out.writeBytes(bytes.asReadOnlyByteBuffer());
        return this;
    }

    private static boolean fitsDecimal(BigDecimal number) {
        return number.scale() >= 0
                && number.scale() <= 255
                && number.unscaledValue().bitLength() < Integer.SIZE;
    }

    int beginLength() {
        out.writeInt(0);
        return out.writerIndex();
    }

    FieldWriter endLength(int start) {
        out.setInt(start - Integer.BYTES, out.writerIndex() - start);
        return this;
    }
}
