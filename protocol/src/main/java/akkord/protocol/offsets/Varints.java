package akkord.protocol.offsets;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Signed numbers in zigzag encoding, seven bits to a byte. */
final class Varints {

    static final int BYTES_MAX = 10;

    private Varints() {}

    static void write(ByteBuffer to, long number) {
        long rest = (number << 1) ^ (number >> 63);
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) to.put((byte) (rest | 0x80));
        to.put((byte) rest);
    }

    static void write(ByteArrayOutputStream to, long number) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
        write(bytes, number);
        to.write(bytes.array(), 0, bytes.position());
    }

    static long read(ByteBuffer from) {
        long zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = from.get();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) return (zigzag >>> 1) ^ -(zigzag & 1);
        }
    }
}
