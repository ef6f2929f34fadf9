package akkord.protocol.schemas.avro;

import java.io.ByteArrayOutputStream;

/** Writes Avro's binary encoding, and can take back the attempt at a union's branch. */
final class AvroOutput extends ByteArrayOutputStream {

    void int64(long number) {
        long bits = (number << 1) ^ (number >> 63);
        for (; (bits & ~0x7fL) != 0; bits >>>= 7) write((int) (bits & 0x7f | 0x80));
        write((int) bits);
    }

    void littleEndian(long bits, int size) {
        for (int i = 0; i < size; i++) write((int) (bits >>> (i * Byte.SIZE)));
    }

    void sized(byte[] bytes) {
        int64(bytes.length);
        writeBytes(bytes);
    }

    void truncate(int size) {
        count = size;
    }
}
