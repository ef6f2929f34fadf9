package akkord.protocol.door.amqp.v091.frame;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.SYNTAX_ERROR;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one frame, and throws SYNTAX_ERROR for a malformed one. Tables have RabbitMQ's type codes. Their values are null,
 * Boolean, Byte, Short, Integer, Long, Float, Double, BigDecimal, String, ByteString, Instant, List and Map. An unsigned number becomes
 * the next wider type, and a long string that is not UTF-8 becomes a ByteString. {@link #isExact} tells whether
 * anything like that was read.
 */
public final class FieldReader {

    private static final long TIMESTAMP_SECONDS_MAX = Long.MAX_VALUE / 1000;

    private final ByteBuf in;
    private final int depthMax;
    private int values;
    private boolean isExact = true;

    /** @param depthMax how deeply tables and arrays may be nested */
    public FieldReader(ByteBuf in, int depthMax) {
        this.in = in;
        this.depthMax = depthMax;
    }

    /** Whether writing the values that were read gives the same bytes, also after a queue has stored them. */
    boolean isExact() {
        return isExact;
    }

    private <T> T inexact(T value) {
        isExact = false;
        return value;
    }

    int position() {
        return in.readerIndex();
    }

    /** A copy of the bytes that were read from that {@link #position} on. */
    ByteString since(int position) {
        return ByteString.copyFrom(in.nioBuffer(position, in.readerIndex() - position));
    }

    /** The number of values in the tables that were read. */
    int values() {
        return values;
    }

    public int octet() {
        return require(1).readUnsignedByte();
    }

    public int shortInt() {
        return require(2).readUnsignedShort();
    }

    public long longInt() {
        return require(4).readUnsignedInt();
    }

    public long longLong() {
        return require(8).readLong();
    }

    /** Bytes that are not UTF-8 are refused, since replacing them would change a name or an id. */
    public String shortString() {
        int length = octet();
        if (length == 0) return "";
        if (!isText(length)) throw SYNTAX_ERROR.because("a short string is not valid UTF-8");
        return in.readCharSequence(length, UTF_8).toString();
    }

    /** A short string of a message, which may have any bytes. Those that are not UTF-8 are replaced. */
    String shortText() {
        int length = octet();
        isExact &= isText(length);
        return in.readCharSequence(length, UTF_8).toString();
    }

    /** A time in seconds. One that cannot be stored in milliseconds becomes the nearest that can. */
    long seconds() {
        long seconds = longLong();
        long nearest = Math.max(-TIMESTAMP_SECONDS_MAX, Math.min(seconds, TIMESTAMP_SECONDS_MAX));
        isExact &= nearest == seconds;
        return nearest;
    }

    public ByteString longString() {
        return bytes(length());
    }

    public Map<String, @Nullable Object> table() {
        return table(length(), 1);
    }

    /** Reads the rest as the entries of a table that has no length before it. */
    public Map<String, @Nullable Object> entries() {
        return table(in.readableBytes(), 1);
    }

    private Map<String, @Nullable Object> table(int length, int depth) {
        if (length == 0) return Map.of();
        Map<String, @Nullable Object> table = new LinkedHashMap<>();
        int end = in.readerIndex() + length;
        String previous = "";
        while (hasMore(end, depth)) {
            String name = shortText();
            // A queue stores the members of an inner table sorted.
            isExact &= !table.containsKey(name) && (depth == 1 || previous.compareTo(name) <= 0);
            table.put(name, value(depth));
            previous = name;
        }
        return table;
    }

    private List<@Nullable Object> array(int length, int depth) {
        List<@Nullable Object> array = new ArrayList<>();
        int end = in.readerIndex() + length;
        while (hasMore(end, depth)) array.add(value(depth));
        return array;
    }

    private boolean hasMore(int end, int depth) {
        if (depth > depthMax)
            throw SYNTAX_ERROR.because(
                    "tables and arrays are nested more than " + depthMax + " deep (akkord.amqp.table-depth-max)");
        if (in.readerIndex() > end) throw SYNTAX_ERROR.because("a value is longer than its table or array");
        return in.readerIndex() < end;
    }

    @Nullable
    Object value(int depth) {
        values++;
        int type = octet();
        return switch (type) {
            case 'V' -> null;
            case 't' -> flag(octet());
            case 'b' -> require(1).readByte();
            case 'B' -> inexact((short) octet());
            case 's' -> require(2).readShort();
            case 'U' -> inexact(require(2).readShort());
            case 'u' -> inexact(shortInt());
            case 'I' -> require(4).readInt();
            case 'i' -> inexact(longInt());
            case 'l' -> longLong();
            case 'L' -> inexact(longLong());
            case 'f' -> number(require(4).readFloat());
            case 'd' -> number(require(8).readDouble());
            case 'D' -> decimal();
            case 'T' -> Instant.ofEpochSecond(seconds());
            case 'S' -> text(length());
            case 'x' -> longString();
            case 'A' -> array(length(), depth + 1);
            case 'F' -> table(length(), depth + 1);
            default -> throw SYNTAX_ERROR.because("a table has a value of the unknown type " + type);
        };
    }

    private BigDecimal decimal() {
        int scale = octet();
        return BigDecimal.valueOf(require(4).readInt(), scale);
    }

    private boolean flag(int octet) {
        isExact &= octet <= 1;
        return octet != 0;
    }

    /** The text of a NaN does not have its bits. */
    private Number number(Number value) {
        return Double.isNaN(value.doubleValue()) ? inexact(value) : value;
    }

    private Object text(int length) {
        return isText(length) ? in.readCharSequence(length, UTF_8).toString() : inexact(bytes(length));
    }

    private boolean isText(int length) {
        return ByteBufUtil.isText(require(length), in.readerIndex(), length, UTF_8);
    }

    private ByteString bytes(int length) {
        return ByteString.copyFrom(in.readSlice(length).nioBuffer());
    }

    private int length() {
        long length = longInt();
        require(length);
        return (int) length;
    }

    private ByteBuf require(long bytes) {
        if (in.readableBytes() < bytes) throw SYNTAX_ERROR.because("a field is longer than its frame");
        return in;
    }
}
