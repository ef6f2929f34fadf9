package akkord.protocol.search;

import akkord.protocol.codec.RecordHeader;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A matching record. Its bytes are copied, since the batch's buffer is reused. */
public record Hit(
        long offset,
        long timestampMillis,
        @Nullable ByteString key,
        @Nullable ByteString value,
        List<RecordHeader> headers) {

    /** The objects of a record or a header. */
    private static final int OVERHEAD_BYTES = 64;

    static Hit copyOf(
            long offset,
            long timestampMillis,
            @Nullable ByteString key,
            @Nullable ByteString value,
            List<RecordHeader> headers) {
        List<RecordHeader> copies = headers.stream()
                .map(header -> new RecordHeader(ownBytes(header.name()), copy(header.value())))
                .toList();
        return new Hit(offset, timestampMillis, copy(key), copy(value), copies);
    }

    private static @Nullable ByteString copy(@Nullable ByteString bytes) {
        return bytes == null ? null : ownBytes(bytes);
    }

    private static ByteString ownBytes(ByteString bytes) {
        return ByteString.copyFrom(bytes.asReadOnlyByteBuffer());
    }

    /** The approximate size in memory and in a response. */
    long sizeInBytes() {
        long bytes = OVERHEAD_BYTES + size(key) + size(value);
        for (RecordHeader header : headers)
            bytes += OVERHEAD_BYTES + header.name().size() + size(header.value());
        return bytes;
    }

    private static long size(@Nullable ByteString bytes) {
        return bytes == null ? 0 : bytes.size();
    }
}
