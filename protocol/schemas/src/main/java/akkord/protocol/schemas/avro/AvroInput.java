package akkord.protocol.schemas.avro;

import akkord.protocol.schemas.InvalidPayloadException;
import com.google.common.base.Utf8;
import java.util.Arrays;

/** A cursor over Avro's binary encoding. Unlike the library's decoder it allocates nothing for a length that is too large. */
final class AvroInput {

    private static final int INT_BYTES_MAX = 5;

    private final byte[] bytes;
    private int at;
    private int blockSize = -1;

    AvroInput(byte[] bytes) {
        this.bytes = bytes;
    }

    int position() {
        return at;
    }

    /** Another cursor, at an earlier {@link #position}. */
    AvroInput from(int position) {
        AvroInput other = new AvroInput(bytes);
        other.at = position;
        return other;
    }

    int remaining() {
        return bytes.length - at;
    }

    boolean flag() {
        byte flag = bytes[skip(1)];
        if (flag != 0 && flag != 1) throw new InvalidPayloadException("a boolean is " + flag + ", not 0 or 1");
        return flag == 1;
    }

    long int64() {
        long bits = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes[skip(1)];
            if (shift == Long.SIZE - 1 && (next & 0xff) > 1) break;
            bits |= (next & 0x7fL) << shift;
            if (next >= 0) return (bits >>> 1) ^ -(bits & 1);
        }
        throw new InvalidPayloadException("a number has more than 64 bits");
    }

    /** A number that readers take as an int, and refuse if it has more bytes than an int needs. */
    private long shortNumber() {
        int from = at;
        long number = int64();
        if (at - from > INT_BYTES_MAX && number == (int) number)
            throw new InvalidPayloadException("the number " + number + " is written in " + (at - from)
                    + " bytes; an int has at most " + INT_BYTES_MAX);
        return number;
    }

    int int32() {
        long number = shortNumber();
        if (number != (int) number) throw new InvalidPayloadException(number + " does not fit an int");
        return (int) number;
    }

    /** An index into {@code count} branches or symbols. */
    int index(int count, String of) {
        long index = shortNumber();
        if (index < 0 || index >= count)
            throw new InvalidPayloadException("the index " + index + " is outside of the " + count + " " + of);
        return (int) index;
    }

    long littleEndian(int size) {
        int from = skip(size);
        long bits = 0;
        for (int i = size - 1; i >= 0; i--) bits = bits << Byte.SIZE | (bytes[from + i] & 0xff);
        return bits;
    }

    int length() {
        long length = shortNumber();
        if (length < 0) throw new InvalidPayloadException("a length is negative: " + length);
        if (length > remaining()) throw truncated(length);
        return (int) length;
    }

    void skipText() {
        int length = length();
        if (!Utf8.isWellFormed(bytes, skip(length), length))
            throw new InvalidPayloadException("the string is not UTF-8");
    }

    byte[] bytes() {
        return fixed(length());
    }

    byte[] fixed(int size) {
        int from = skip(size);
        return Arrays.copyOfRange(bytes, from, from + size);
    }

    /** The number of items in the next block of an array or map; 0 at its end. */
    long block() {
        long count = int64();
        blockSize = -1;
        if (count >= 0) return count;
        if (count == Long.MIN_VALUE) throw new InvalidPayloadException("a block has too many items");
        blockSize = length();
        return -count;
    }

    /** The size in bytes that the last {@link #block} has stated; -1 if it has stated none. */
    int blockSize() {
        return blockSize;
    }

    /** Returns the position of the skipped bytes. */
    int skip(int size) {
        if (size > bytes.length - at) throw truncated(size);
        at += size;
        return at - size;
    }

    private InvalidPayloadException truncated(long needed) {
        return new InvalidPayloadException("the payload is truncated: " + needed
                + (needed == 1 ? " byte is" : " bytes are") + " needed, " + remaining() + " left");
    }
}
