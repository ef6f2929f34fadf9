package akkord.protocol.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.xerial.snappy.Snappy;

/**
 * A cursor over the blocks of a snappy batch: one raw block, as librdkafka writes it, or several in snappy-java's framing. A block can
 * only be decompressed as a whole. The library's stream allocates whatever a block declares, so this class gives the caller the size first.
 */
final class SnappyBlocks {

    private static final byte[] FRAMING_MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
    private static final int FRAMING_HEADER_BYTES = 16;

    /** The densest element copies 64 bytes and takes 3. */
    private static final int GROWTH_MAX = 22;
    /** The least dense element is a literal of one byte with a tag of five. */
    private static final int BYTES_PER_BYTE_MAX = 6;

    private static final int SIZE_BYTES_MAX = 5;

    private final ByteBuffer rest;
    private final boolean isFramed;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private int size;

    SnappyBlocks(ByteBuffer compressed) throws IOException {
        rest = compressed.slice();
        if (!rest.hasRemaining()) throw new IOException("there is no snappy block");
        isFramed = isAtHeader();
    }

    /** Goes to the next block; false at the end. */
    boolean next() throws IOException {
        while (isFramed && isAtHeader()) rest.position(rest.position() + FRAMING_HEADER_BYTES);
        if (rest.remaining() < (isFramed ? Integer.BYTES : 1)) return false;
        int length = isFramed ? rest.getInt() : rest.remaining();
        if (length < 1 || length > rest.remaining())
            throw new IOException("a block declares " + length + " bytes, and " + rest.remaining() + " are left");
        block = rest.slice(rest.position(), length);
        rest.position(rest.position() + length);
        long declared = declaredSize();
        if (declared > Math.min(Integer.MAX_VALUE, (long) GROWTH_MAX * length)
                || length > SIZE_BYTES_MAX + BYTES_PER_BYTE_MAX * declared)
            throw new IOException("a block of " + length + " bytes cannot hold the " + declared + " that it declares");
        size = (int) declared;
        return true;
    }

    /** The decompressed size that the current block declares. Bytes. */
    int size() {
        return size;
    }

    /** @param target has room for {@link #size} bytes from {@code at} on */
    void decompressTo(byte[] target, int at) throws IOException {
        ByteBuffer heap = block.hasArray()
                ? block
                : ByteBuffer.allocate(block.remaining()).put(block.duplicate());
        Snappy.uncompress(heap.array(), heap.arrayOffset(), heap.limit(), target, at);
    }

    /**
     * Decompresses the remaining blocks one at a time. The stream throws a {@link BatchTooLargeException} at a block above
     * {@code blockBytesMax}.
     *
     * @param permit covers the current block
     */
    InputStream stream(int blockBytesMax, DecodingPermit permit) {
        return new InputStream() {
            private ByteBuffer plain = ByteBuffer.allocate(0);

            @Override
            public int read() throws IOException {
                return fill() ? plain.get() & 0xff : -1;
            }

            @Override
            public int read(byte[] target, int at, int length) throws IOException {
                if (!fill()) return -1;
                int taken = Math.min(length, plain.remaining());
                plain.get(target, at, taken);
                return taken;
            }

            private boolean fill() throws IOException {
                while (!plain.hasRemaining()) {
                    if (!next()) return false;
                    if (size > blockBytesMax) throw new BatchTooLargeException(blockBytesMax);
                    if (size > plain.capacity()) {
                        plain = ByteBuffer.allocate(0);
                        if (size > DecodingPermit.SMALL_BYTES_MAX) permit.acquire(size);
                        plain = ByteBuffer.allocate(size);
                    }
                    decompressTo(plain.array(), 0);
                    plain.clear().limit(size);
                }
                return true;
            }
        };
    }

    private boolean isAtHeader() {
        if (rest.remaining() < FRAMING_HEADER_BYTES) return false;
        byte[] magic = new byte[FRAMING_MAGIC.length];
        rest.get(rest.position(), magic);
        return Arrays.equals(magic, FRAMING_MAGIC);
    }

    private long declaredSize() throws IOException {
        long declared = 0;
        for (int at = 0; at < Math.min(SIZE_BYTES_MAX, block.limit()); at++) {
            declared |= (block.get(at) & 0x7fL) << (7 * at);
            if (block.get(at) >= 0) return declared;
        }
        throw new IOException("a block does not begin with its size");
    }
}
