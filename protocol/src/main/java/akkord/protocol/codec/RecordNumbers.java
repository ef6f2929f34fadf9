package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Checks how a producer numbers the records of a batch. */
public final class RecordNumbers {

    /** A larger first record is not decompressed, which limits the work that a client can cause. */
    private static final int FIRST_RECORD_BYTES_MAX = 1 << 20;

    private RecordNumbers() {}

    /**
     * Whether the second record has offset delta 1; also true if the first record is too large to skip. Decompresses
     * only as much as that needs.
     *
     * @param batch one whole batch of several records, from position to limit, with a valid checksum
     * @throws DamagedBatchException its records cannot be read
     */
    public static boolean areCounted(ByteBuffer batch) throws DamagedBatchException {
        BatchCompression codec = BatchCompression.of(RecordBatch.compressionCodec(batch, batch.position()));
        ByteBuffer records = batch.slice().position(RecordBatch.HEADER_BYTES).slice();
        try (InputStream in = codec.unpack(records)) {
            long first = varint(in);
            if (first > FIRST_RECORD_BYTES_MAX) return true;
            in.skipNBytes(first);
            varint(in); // length
            in.skipNBytes(1); // attributes
            varint(in); // time
            return varint(in) == 1;
        } catch (IOException | RuntimeException unreadable) {
            throw new DamagedBatchException("the records of a batch cannot be read", unreadable);
        }
    }

    private static long varint(InputStream in) throws IOException {
        long zigzag = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            int next = in.read();
            if (next < 0) throw new EOFException("the records end too soon");
            zigzag |= (next & 0x7fL) << shift;
            if (next < 0x80) return (zigzag >>> 1) ^ -(zigzag & 1);
        }
        throw new IOException("a number that has no end");
    }
}
