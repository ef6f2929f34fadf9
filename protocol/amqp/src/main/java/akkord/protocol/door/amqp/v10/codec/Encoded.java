package akkord.protocol.door.amqp.v10.codec;

import com.google.protobuf.ByteString;

/** Measures and checks encoded values without decoding them, so that the library sees only values of bounded depth and size. */
public final class Encoded {

    public static final int DEPTH_MAX = 32;

    private static final int DESCRIBED = 0x00;
    private static final int FIRST_VARIABLE = 0xa0;
    private static final int FIRST_COMPOUND = 0xc0;
    private static final int FIRST_ARRAY = 0xe0;

    /** The bytes after the format code that hold the value, or else its size; by the upper half of the code. */
    private static final int[] WIDTHS = {-1, -1, -1, -1, 0, 1, 2, 4, 8, 16, 1, 4, 1, 4, 1, 4};

    private final ByteString bytes;

    /** Elements of an array can take no bytes, so the size alone does not bound their number. */
    private int valuesLeft;

    private Encoded(ByteString bytes) {
        this.bytes = bytes;
        valuesLeft = bytes.size();
    }

    /**
     * The position after the value at {@code from}. Does not look into lists, maps and arrays.
     *
     * @throws AmqpException if the value is malformed
     */
    public static int end(ByteString bytes, int from) {
        return new Encoded(bytes).value(from, 0, false);
    }

    /** As {@link #end}, and checks all nested values too. */
    public static int check(ByteString bytes, int from) {
        return new Encoded(bytes).value(from, 0, true);
    }

    private int value(int from, int depth, boolean checksNested) {
        int codeAt = skipDescriptors(from, depth);
        return data(unsigned(codeAt), codeAt + 1, depth, checksNested);
    }

    private int skipDescriptors(int from, int depth) {
        if (depth > DEPTH_MAX) throw AmqpException.malformed("values may nest at most " + DEPTH_MAX + " deep");
        return unsigned(from) == DESCRIBED ? skipDescriptors(value(from + 1, depth + 1, true), depth + 1) : from;
    }

    private int data(int code, int from, int depth, boolean checksNested) {
        int width = WIDTHS[code >> 4];
        if (width < 0) throw AmqpException.malformed("0x" + Integer.toHexString(code) + " is no format code");
        if (--valuesLeft < 0) throw AmqpException.malformed("an array has more elements than its frame has bytes");
        long end = from + (long) width + (code < FIRST_VARIABLE ? 0 : number(from, width));
        if (end > bytes.size()) throw truncated();
        if (checksNested && code >= FIRST_COMPOUND) {
            long count = number(from + width, width);
            int first = from + 2 * width;
            if ((code >= FIRST_ARRAY ? array(first, count, depth + 1) : elements(first, count, depth + 1)) != end)
                throw AmqpException.malformed("the size of a list, map or array does not match its elements");
        }
        return (int) end;
    }

    private int elements(int from, long count, int depth) {
        int next = from;
        for (long index = 0; index < count; index++) next = value(next, depth, true);
        return next;
    }

    private int array(int from, long count, int depth) {
        int codeAt = skipDescriptors(from, depth);
        int next = codeAt + 1;
        for (long index = 0; index < count; index++) next = data(unsigned(codeAt), next, depth, true);
        return next;
    }

    private long number(int from, int width) {
        long number = 0;
        for (int index = 0; index < width; index++) number = number << Byte.SIZE | unsigned(from + index);
        return number;
    }

    private int unsigned(int at) {
        if (at >= bytes.size()) throw truncated();
        return bytes.byteAt(at) & 0xff;
    }

    private static AmqpException truncated() {
        return AmqpException.malformed("a value is longer than its frame or message");
    }
}
