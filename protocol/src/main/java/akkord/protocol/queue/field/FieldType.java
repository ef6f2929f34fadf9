package akkord.protocol.queue.field;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The types of {@link FieldTable}'s values, under the names of AMQP 1.0, and the text form of the simple ones. */
enum FieldType {
    NULL,
    BOOLEAN,
    BYTE,
    SHORT,
    INT,
    LONG,
    UBYTE,
    USHORT,
    UINT,
    ULONG,
    FLOAT,
    DOUBLE,
    DECIMAL,
    CHAR,
    TIMESTAMP,
    UUID,
    BINARY,
    STRING,
    SYMBOL,
    LIST,
    MAP;

    /** Parsing a decimal takes time that grows with the square of its length. */
    private static final int DECIMAL_CHARS_MAX = 400;

    private static final Map<String, FieldType> BY_TEXT =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(FieldType::text, Function.identity()));

    static @Nullable FieldType named(String text) {
        return BY_TEXT.get(text);
    }

    /** @throws IllegalArgumentException for a class that {@link FieldTable} does not list */
    static FieldType of(@Nullable Object value) {
        if (value == null) return NULL;
        if (value instanceof String) return STRING;
        if (value instanceof Integer) return INT;
        if (value instanceof Long) return LONG;
        if (value instanceof Boolean) return BOOLEAN;
        if (value instanceof Instant) return TIMESTAMP;
        if (value instanceof Byte) return BYTE;
        if (value instanceof Short) return SHORT;
        if (value instanceof Float) return FLOAT;
        if (value instanceof Double) return DOUBLE;
        if (value instanceof BigDecimal) return DECIMAL;
        if (value instanceof Character) return CHAR;
        if (value instanceof java.util.UUID) return UUID;
        if (value instanceof ByteString) return BINARY;
        if (value instanceof Symbol) return SYMBOL;
        if (value instanceof List) return LIST;
        if (value instanceof Map) return MAP;
        if (value instanceof Unsigned unsigned)
            return switch (unsigned.bits()) {
                case 8 -> UBYTE;
                case 16 -> USHORT;
                case 32 -> UINT;
                default -> ULONG;
            };
        throw new IllegalArgumentException(
                "a header cannot hold a value of type " + value.getClass().getSimpleName());
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The text of a value of this type. Binary data becomes Base64. */
    String format(Object value) {
        return switch (this) {
            case TIMESTAMP -> Long.toString(epochMillis((Instant) value));
            case BINARY -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
            case LIST, MAP -> FieldJson.write(value);
            default -> value.toString();
        };
    }

    /** @throws IllegalArgumentException if the text is no value of this type */
    @Nullable
    Object parse(String text) {
        return switch (this) {
            case NULL -> null;
            case BOOLEAN -> Boolean.valueOf(text);
            case BYTE -> Byte.valueOf(text);
            case SHORT -> Short.valueOf(text);
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case UBYTE -> unsigned(8, text);
            case USHORT -> unsigned(16, text);
            case UINT -> unsigned(32, text);
            case ULONG -> unsigned(64, text);
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case DECIMAL -> new BigDecimal(requiring(text.length() <= DECIMAL_CHARS_MAX, text));
            case CHAR -> Character.valueOf(requiring(text.length() == 1, text).charAt(0));
            case TIMESTAMP -> Instant.ofEpochMilli(Long.parseLong(text));
            case UUID -> java.util.UUID.fromString(text);
            case BINARY -> ByteString.copyFrom(Base64.getDecoder().decode(text));
            case STRING -> text;
            case SYMBOL -> new Symbol(text);
            case LIST, MAP -> FieldJson.read(text);
        };
    }

    private Unsigned unsigned(int bits, String text) {
        long value = Long.parseUnsignedLong(text);
        requiring(bits == 64 || value >>> bits == 0, text);
        return new Unsigned(bits, value);
    }

    private String requiring(boolean isValid, String text) {
        if (!isValid) throw new IllegalArgumentException("the text is no " + text());
        return text;
    }

    private static long epochMillis(Instant time) {
        try {
            return time.toEpochMilli();
        } catch (ArithmeticException overflow) {
            return time.isBefore(Instant.EPOCH) ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }
}
