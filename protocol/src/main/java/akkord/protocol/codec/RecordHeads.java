package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A cursor over the times and offsets of a batch's records. Decompresses as a stream, and skips keys, values and headers. */
final class RecordHeads implements AutoCloseable {

    private static final int CHUNK_BYTES = 8 << 10;

    private final InputStream in;
    private final int bytesMax;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int at;
    private int end;
    /** How many decompressed bytes lie before the chunk. */
    private long chunkStart;

    private long recordEnd;
    private long timestampDelta;
    private long offsetDelta;

    /**
     * @param batch one whole batch from position to limit
     * @param bytesMax the most that is decompressed, which limits the work
     * @param permit covers a snappy block, and limits its size
     */
    RecordHeads(ByteBuffer batch, int bytesMax, DecodingPermit permit) throws IOException {
        this.bytesMax = bytesMax;
        this.in = BatchCompression.of(RecordBatch.compressionCodec(batch, batch.position()))
                .unpack(batch.slice().position(RecordBatch.HEADER_BYTES).slice(), bytesMax, permit);
    }

    /**
     * Goes to the next record. On invalid input, the exception depends on the codec and may be unchecked.
     *
     * @throws BatchTooLargeException the record begins beyond the limit
     */
    void next() throws IOException {
        if (recordEnd > bytesMax) throw new BatchTooLargeException(bytesMax);
        while (chunkStart + end < recordEnd) fill();
        at = (int) (recordEnd - chunkStart);
        long length = varint();
        if (length > Integer.MAX_VALUE) throw new IOException("a record declares " + length + " bytes");
        recordEnd = chunkStart + at + length;
        nextByte(); // attributes: none are defined
        timestampDelta = varint();
        offsetDelta = varint();
        if (chunkStart + at > recordEnd) throw new IOException("a record is shorter than its first fields");
    }

    long timestampDelta() {
        return timestampDelta;
    }

    long offsetDelta() {
        return offsetDelta;
    }

    private long varint() throws IOException {
        long zigzag = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = nextByte();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) return (zigzag >>> 1) ^ -(zigzag & 1);
        }
        throw new IOException("a number has no end");
    }

    private byte nextByte() throws IOException {
        while (at == end) fill();
        return chunk[at++];
    }

    private void fill() throws IOException {
        int read = in.read(chunk);
        if (read < 0) throw new EOFException("the records end too soon");
        chunkStart += end;
        at = 0;
        end = read;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
