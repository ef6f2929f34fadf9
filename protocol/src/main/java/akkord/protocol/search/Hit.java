package akkord.protocol.search;

import akkord.protocol.codec.RecordHeader;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record that is as it was sought, with bytes of its own: those of its batch are used for the next. */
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

    /** About what it takes in memory and in an answer. */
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
