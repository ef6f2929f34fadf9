package akkord.protocol.codec;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes one batch with a {@link PlainBatchBuilder}, and compresses it. Used by one thread, once. */
public final class BatchBuilder {

    private final BatchCompression compression;
    private final PlainBatchBuilder plain;

    /** @param capacityBytes how large the batch is likely to become before compression */
    public BatchBuilder(BatchCompression compression, int capacityBytes) {
        this.compression = compression;
        this.plain = new PlainBatchBuilder(capacityBytes);
    }

    public void add(
            long timestampMillis, @Nullable ByteString key, @Nullable ByteString value, List<RecordHeader> headers) {
        plain.add(timestampMillis, key, value, headers);
    }

    public int records() {
        return plain.records();
    }

    /** The batch so far, uncompressed. Bytes. */
    public int sizeInBytes() {
        return plain.sizeInBytes();
    }

    /**
     * The finished batch; big-endian, writable, backed by an array. It never exceeds {@link #sizeInBytes}. At least one record must
     * have been added.
     */
    public ByteBuffer build() {
        return compression.ifSmaller(plain.build());
    }
}
