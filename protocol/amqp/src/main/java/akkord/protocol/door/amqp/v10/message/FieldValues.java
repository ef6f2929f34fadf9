package akkord.protocol.door.amqp.v10.message;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Encoded;
import akkord.protocol.queue.field.Unsigned;
import com.google.protobuf.ByteString;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.jspecify.annotations.Nullable;

/** Converts between AMQP's values and those of {@link FieldTable}. An array becomes a list, and a described value loses its descriptor. */
final class FieldValues {

    private final Decoder decoder = Codec.AMQP.decoder();
    private final DecoderState state = decoder.newDecoderState();
    private final ProtonBuffer input;

    /** Whether a value was read that {@link #writeMap} would write with another type. */
    private boolean isChanged;

    /** @param isExact whether {@link #writeMap} gives the same section with the same types */
    record ReadMap(Map<String, @Nullable Object> values, boolean isExact) {}

    private FieldValues(ProtonBuffer input) {
        this.input = input;
    }

    /** Reads a section that holds a map. The library alone would turn timestamps into longs. */
    @SuppressWarnings("unchecked")
    static ReadMap readMap(ByteString section) {
        Encoded.check(section, 0);
        FieldValues reader = new FieldValues(Codec.buffer(section.substring(Encoded.end(section, 1))));
        Object value;
        try {
            value = reader.read();
        } catch (RuntimeException malformed) {
            throw AmqpException.malformed("a property or annotation cannot be decoded: " + malformed.getMessage());
        }
        if (value instanceof Map<?, ?> map)
            return new ReadMap((Map<String, @Nullable Object>) map, !reader.isChanged && !map.isEmpty());
        if (value == null) return new ReadMap(new LinkedHashMap<>(), false);
        throw AmqpException.malformed("annotations and application properties must be maps");
    }

    private @Nullable Object read() {
        boolean isNested = input.getReadOffset() > 0;
        byte code = input.readByte();
        isChanged |= switch (code) {
            case EncodingCodes.DESCRIBED_TYPE_INDICATOR,
                    EncodingCodes.ARRAY8,
                    EncodingCodes.ARRAY32,
                    EncodingCodes.CHAR,
                    EncodingCodes.DECIMAL32,
                    EncodingCodes.DECIMAL64,
                    EncodingCodes.DECIMAL128 -> true;
            case EncodingCodes.MAP8, EncodingCodes.MAP32 -> isNested;
            default -> false;
        };
        return switch (code) {
            case EncodingCodes.DESCRIBED_TYPE_INDICATOR -> {
                read();
                yield read();
            }
            case EncodingCodes.TIMESTAMP -> Instant.ofEpochMilli(input.readLong());
            case EncodingCodes.CHAR -> character(input.readInt());
            case EncodingCodes.DECIMAL32 -> decimal(4);
            case EncodingCodes.DECIMAL64 -> decimal(8);
            case EncodingCodes.DECIMAL128 -> decimal(16);
            case EncodingCodes.LIST8 -> list(input.readShort() & 0xff);
            case EncodingCodes.LIST32 -> list((int) input.readLong());
            case EncodingCodes.MAP8 -> map(input.readShort() & 0xff);
            case EncodingCodes.MAP32 -> map((int) input.readLong());
            default -> fromLibrary(decoder.readObject(input.setReadOffset(input.getReadOffset() - 1), state));
        };
    }

    private static Object character(int codePoint) {
        if (Character.isBmpCodePoint(codePoint)) return Character.valueOf((char) codePoint);
        return Character.toString(codePoint);
    }

    private Number decimal(int bytes) {
        byte[] encoded = new byte[bytes];
        input.readBytes(encoded, 0, bytes);
        return Decimals.read(encoded);
    }

    private List<@Nullable Object> list(int count) {
        List<@Nullable Object> list = new ArrayList<>(count);
        for (int index = 0; index < count; index++) list.add(read());
        return list;
    }

    private Map<String, @Nullable Object> map(int count) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (int index = 0; index < count; index += 2) map.put(String.valueOf(read()), read());
        return map;
    }

    /** Converts a value that the library has decoded. */
    static @Nullable Object fromLibrary(@Nullable Object value) {
        if (value == null || value instanceof String) return value;
        if (value instanceof Symbol symbol) return new akkord.protocol.queue.field.Symbol(symbol.toString());
        if (value instanceof Binary binary) return Codec.bytes(binary.asProtonBuffer());
        if (value instanceof UnsignedByte number) return new Unsigned(8, number.longValue());
        if (value instanceof UnsignedShort number) return new Unsigned(16, number.longValue());
        if (value instanceof UnsignedInteger number) return new Unsigned(32, number.longValue());
        if (value instanceof UnsignedLong number) return new Unsigned(64, number.longValue());
        if (value instanceof DescribedType described) return fromLibrary(described.getDescribed());
        if (!value.getClass().isArray()) return value;
        List<@Nullable Object> list = new ArrayList<>();
        for (int index = 0; index < Array.getLength(value); index++) list.add(fromLibrary(Array.get(value, index)));
        return list;
    }

    /** Converts a simple value for the library's encoder. */
    static @Nullable Object toLibrary(@Nullable Object value) {
        if (value instanceof akkord.protocol.queue.field.Symbol symbol) return Symbol.valueOf(symbol.text());
        if (value instanceof ByteString bytes) return new Binary(bytes.toByteArray());
        if (value instanceof Instant time) return Date.from(time);
        if (value instanceof BigDecimal decimal) return Decimals.write(decimal);
        if (value instanceof Unsigned number)
            return switch (number.bits()) {
                case 8 -> UnsignedByte.valueOf((byte) number.value());
                case 16 -> UnsignedShort.valueOf((short) number.value());
                case 32 -> UnsignedInteger.valueOf((int) number.value());
                default -> UnsignedLong.valueOf(number.value());
            };
        return value;
    }

    /** Writes a section that holds a map, unless the map is empty. The library alone fails on a list with a null. */
    static void writeMap(ProtonBuffer out, EncoderState state, SectionType type, Map<String, ?> map) {
        if (map.isEmpty()) return;
        out.writeByte(EncodingCodes.DESCRIBED_TYPE_INDICATOR)
                .writeByte(EncodingCodes.SMALLULONG)
                .writeByte(type.code());
        Function<Object, Object> key =
                name -> type == SectionType.APPLICATION_PROPERTIES ? name : Symbol.valueOf(name.toString());
        writeCompound(out, state, EncodingCodes.MAP32, keysAndValues(map, key));
    }

    private static void writeCompound(ProtonBuffer out, EncoderState state, byte code, List<?> elements) {
        int sizeAt = out.writeByte(code).getWriteOffset();
        out.writeInt(0).writeInt(elements.size());
        for (Object each : elements) {
            if (each instanceof List<?> list) writeCompound(out, state, EncodingCodes.LIST32, list);
            else if (each instanceof Map<?, ?> map)
                writeCompound(out, state, EncodingCodes.MAP32, keysAndValues(map, Function.identity()));
            else state.getEncoder().writeObject(out, state, toLibrary(each));
        }
        out.setInt(sizeAt, out.getWriteOffset() - sizeAt - Integer.BYTES);
    }

    private static List<@Nullable Object> keysAndValues(Map<?, ?> map, Function<Object, Object> key) {
        List<@Nullable Object> elements = new ArrayList<>(2 * map.size());
        map.forEach((name, value) -> {
            elements.add(key.apply(name));
            elements.add(value);
        });
        return elements;
    }
}
