package akkord.protocol.codec;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Checks how a producer numbers the records of a batch. */
public final class RecordNumbers {

    /** No more is decompressed, which limits the work and the memory that a client can ask of a socket's thread. */
    private static final int DECOMPRESSED_BYTES_MAX = 1 << 20;

    private RecordNumbers() {}

    /**
     * Whether the second record has offset delta 1; also true if the first record, or its snappy block, is too large to skip.
     * Decompresses only as much as that needs, and never blocks.
     *
     * @param batch one whole batch of several records, from position to limit, with a valid checksum
     * @throws DamagedBatchException its records cannot be read
     */
    public static boolean areCounted(ByteBuffer batch) throws DamagedBatchException {
        try (RecordHeads records = new RecordHeads(batch, DECOMPRESSED_BYTES_MAX, DecodingPermit.UNLIMITED)) {
            records.next();
            records.next();
            return records.offsetDelta() == 1;
        } catch (BatchTooLargeException tooLarge) {
            return true;
        } catch (IOException | RuntimeException unreadable) {
            throw new DamagedBatchException("the records of a batch cannot be read", unreadable);
        }
    }
}
