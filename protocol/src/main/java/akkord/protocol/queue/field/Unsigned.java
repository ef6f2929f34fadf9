package akkord.protocol.queue.field;

/**
 * An unsigned integer.
 *
 * @param bits 8, 16, 32 or 64
 * @param value with 64 bits, negative from 2^63 on
 */
public record Unsigned(int bits, long value) {

    @Override
    public String toString() {
        return Long.toUnsignedString(value);
    }
}
