package akkord.protocol.door.postgres.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.sql.ArrayText;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts values between PostgreSQL's text and binary forms. */
public final class BinaryValues {

    /** A binary number of ten bytes can have 800 digits. All other values grow less than this factor as text. */
    private static final int TEXT_GROWTH_MAX = 4;

    private static final int SHORT_TEXT_CHARS_MAX = 1 << 20;
    private static final int JSONB_VERSION = 1;

    private BinaryValues() {}

    /** @throws SqlFailure if the text of parameters is out of proportion to the bytes in which they have arrived */
    public static void checkGrowth(long textChars, int binaryBytes) {
        if (textChars > SHORT_TEXT_CHARS_MAX + (long) TEXT_GROWTH_MAX * binaryBytes)
            throw new SqlFailure(SqlState.PROGRAM_LIMIT_EXCEEDED, "the binary parameters are too large as text");
    }

    /** The text form of a binary parameter. */
    public static String read(int oid, byte[] binary) {
        try {
            return readWhole(oid, Unpooled.wrappedBuffer(binary));
        } catch (IndexOutOfBoundsException
                | IllegalArgumentException
                | ArithmeticException
                | DateTimeException malformed) {
            throw malformed();
        }
    }

    static void write(String type, String text, ByteBuf out) {
        try {
            if (SqlType.isArray(type)) BinaryNested.writeArray(type, text, out);
            else if (type.endsWith(")")) BinaryNested.writeRow(type, text, out);
            else if (type.equals(TypeOids.OID_NAME)) out.writeInt(Integer.parseUnsignedInt(text));
            else write(TypeOids.element(type), text, out);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException outOfRange) {
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "the " + type + " value " + text + " is available only in text format");
        }
    }

    private static String readWhole(int oid, ByteBuf in) {
        String type = TypeOids.name(oid);
        String text;
        if (oid == TypeOids.OID) text = Long.toString(in.readUnsignedInt());
        else text = SqlType.isArray(type) ? readArray(in) : read(TypeOids.element(type), in);
        if (in.isReadable()) throw malformed();
        return text;
    }

    private static String read(SqlType type, ByteBuf in) {
        return switch (type) {
            case BOOL -> in.readBoolean() ? "t" : "f";
            case INT2 -> Short.toString(in.readShort());
            case INT4 -> Integer.toString(in.readInt());
            case INT8 -> Long.toString(in.readLong());
            case FLOAT4 -> Float.toString(in.readFloat());
            case FLOAT8 -> Double.toString(in.readDouble());
            case NUMERIC -> BinaryNumeric.read(in);
            case TEXT, JSON -> Request.utf8(rest(in));
            case JSONB -> Request.utf8(rest(in.skipBytes(1)));
            case RECORD -> throw malformed();
            case BYTEA -> "\\x" + HexFormat.of().formatHex(rest(in));
            case UUID -> new UUID(in.readLong(), in.readLong()).toString();
            case DATE -> BinaryTimes.dateText(in.readInt());
            case TIME -> BinaryTimes.timeText(in.readLong());
            case TIMESTAMP -> BinaryTimes.timestampText(in.readLong(), "");
            case TIMESTAMPTZ -> BinaryTimes.timestampText(in.readLong(), "+00");
            case INTERVAL -> in.readLong() + " microseconds " + in.readInt() + " days " + in.readInt() + " months";
        };
    }

    private static ByteBuf write(SqlType type, String text, ByteBuf out) {
        return switch (type) {
            case BOOL -> out.writeBoolean(text.equals("t"));
            case INT2 -> out.writeShort(Short.parseShort(text));
            case INT4 -> out.writeInt(Integer.parseInt(text));
            case INT8 -> out.writeLong(Long.parseLong(text));
            case FLOAT4 -> out.writeFloat(Float.parseFloat(text));
            case FLOAT8 -> out.writeDouble(Double.parseDouble(text));
            case NUMERIC -> BinaryNumeric.write(text, out);
            case TEXT, JSON -> out.writeBytes(text.getBytes(UTF_8));
            case JSONB -> out.writeByte(JSONB_VERSION).writeBytes(text.getBytes(UTF_8));
            case RECORD -> throw new IllegalArgumentException("a row needs the types of its fields");
            case BYTEA -> out.writeBytes(HexFormat.of().parseHex(text, "\\x".length(), text.length()));
            case UUID -> out.writeBytes(HexFormat.of().parseHex(text.replace("-", "")));
            case DATE -> out.writeInt(BinaryTimes.days(text));
            case TIME -> out.writeLong(BinaryTimes.clockMicros(text));
            case TIMESTAMP, TIMESTAMPTZ -> out.writeLong(BinaryTimes.timestampMicros(text));
            case INTERVAL -> BinaryTimes.writeInterval(text, out);
        };
    }

    private static String readArray(ByteBuf in) {
        int dimensions = in.readInt();
        int elementOid = in.skipBytes(Integer.BYTES).readInt();
        if (dimensions < 0 || dimensions > 1 || SqlType.isArray(TypeOids.name(elementOid)))
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "an array parameter has one dimension");
        int count = dimensions == 0 ? 0 : in.readInt();
        // the lower bound
        in.skipBytes(dimensions * Integer.BYTES);
        List<@Nullable String> elements = new ArrayList<>();
        long chars = 0;
        while (elements.size() < count) {
            int length = in.readInt();
            String element = length == -1 ? null : readWhole(elementOid, in.readSlice(length));
            chars += element == null ? 0 : element.length();
            checkGrowth(chars, in.capacity());
            elements.add(element);
        }
        return ArrayText.format(elements);
    }

    private static byte[] rest(ByteBuf in) {
        return ByteBufUtil.getBytes(in.readSlice(in.readableBytes()));
    }

    private static SqlFailure malformed() {
        return new SqlFailure(
                SqlState.INVALID_BINARY_REPRESENTATION, "incorrect binary data format in a bind parameter");
    }
}
