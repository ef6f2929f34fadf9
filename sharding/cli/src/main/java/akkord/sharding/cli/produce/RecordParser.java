package akkord.sharding.cli.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.PlainBatchBuilder;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.sharding.cli.output.Quantities;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a line into a record.
 *
 * @param separator ends the key; null if lines have no keys
 * @param nullMarker a key or value equal to this is absent; null for no marker
 * @param headers added to every record
 * @param batchBytesMax the topic's batch size limit
 */
record RecordParser(
        @Nullable ByteString separator, @Nullable ByteString nullMarker, List<Header> headers, long batchBytesMax) {

    RecordParser withBatchBytesMax(long bytesMax) {
        return new RecordParser(separator, nullMarker, headers, bytesMax);
    }

    /**
     * @throws UnfitLineException if the line has no separator, or is too large
     */
    NewRecord parse(ByteString line) {
        NewRecord.Builder builder = NewRecord.newBuilder();
        ByteString value = line;
        if (separator != null) {
            int at = indexOf(line, separator);
            if (at < 0)
                throw new UnfitLineException("has no key: it does not contain '" + separator.toStringUtf8() + "'.");
            ByteString key = line.substring(0, at);
            value = line.substring(at + separator.size());
            if (!key.equals(nullMarker)) builder.setKey(key);
        }
        if (!value.equals(nullMarker)) builder.setValue(value);
        if (!headers.isEmpty()) builder.addAllHeaders(headers);
        NewRecord record = builder.build();
        long size = RecordBatch.HEADER_BYTES + sizeInBytes(record);
        if (size > batchBytesMax)
            throw new UnfitLineException("is too large: it makes a batch of " + Quantities.grouped(size)
                    + " bytes, the topic takes at most " + Quantities.grouped(batchBytesMax) + " (max.message.bytes).");
        return record;
    }

    private static long sizeInBytes(NewRecord record) {
        List<RecordHeader> headers = record.getHeadersList().stream()
                .map(header -> new RecordHeader(header.getNameBytes(), header.hasValue() ? header.getValue() : null))
                .toList();
        return PlainBatchBuilder.sizeInBytesMax(
                record.hasKey() ? record.getKey() : null, record.hasValue() ? record.getValue() : null, headers);
    }

    private static int indexOf(ByteString text, ByteString wanted) {
        byte first = wanted.byteAt(0);
        for (int i = 0; i <= text.size() - wanted.size(); i++) {
            if (text.byteAt(i) == first && text.substring(i, i + wanted.size()).equals(wanted)) return i;
        }
        return -1;
    }
}
