package akkord.sharding.client;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.PlainBatchBuilder;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one partition's records as uncompressed batches.
 *
 * @param batchBytesMax a record that exceeds it gets a batch of its own, which the node refuses
 * @param nowMillis the timestamp of the records that have none
 */
public record BatchEncoder(int batchBytesMax, long nowMillis) {

    /** An upper bound on the size of a batch with only this record. */
    public static long batchBytes(NewRecord record) {
        return RecordBatch.HEADER_BYTES + recordBytes(record);
    }

    /** @param appendTimeMillis from the node's result; -1 if records keep their own timestamps */
    public long storedTimestampMillis(NewRecord record, long appendTimeMillis) {
        return appendTimeMillis >= 0 ? appendTimeMillis : timestampMillis(record);
    }

    private long timestampMillis(NewRecord record) {
        return record.hasTimestampMs() ? record.getTimestampMs() : nowMillis;
    }

    /** Batches without a producer id, which the node numbers. */
    ByteString encode(List<NewRecord> records) {
        return encode(records, RecordBatch.NO_PRODUCER_ID, (short) -1, -1);
    }

    /** The batches of an idempotent producer. */
    public ByteString encode(List<NewRecord> records, long producerId, short epoch, int baseSequence) {
        ByteString batches = ByteString.EMPTY;
        int next = 0;
        while (next < records.size()) {
            int first = next;
            long bytes = batchBytes(records.get(next++));
            for (; next < records.size(); next++) {
                long more = recordBytes(records.get(next));
                if (bytes + more > batchBytesMax) break;
                bytes += more;
            }
            PlainBatchBuilder batch = new PlainBatchBuilder(Math.toIntExact(bytes));
            for (NewRecord record : records.subList(first, next))
                batch.add(timestampMillis(record), key(record), value(record), headers(record));
            int sequence = producerId < 0 ? baseSequence : (baseSequence + first) & Integer.MAX_VALUE;
            batches = batches.concat(UnsafeByteOperations.unsafeWrap(batch.build(producerId, epoch, sequence)));
        }
        return batches;
    }

    private static long recordBytes(NewRecord record) {
        return PlainBatchBuilder.sizeInBytesMax(key(record), value(record), headers(record));
    }

    private static @Nullable ByteString key(NewRecord record) {
        return record.hasKey() ? record.getKey() : null;
    }

    private static @Nullable ByteString value(NewRecord record) {
        return record.hasValue() ? record.getValue() : null;
    }

    private static List<RecordHeader> headers(NewRecord record) {
        if (record.getHeadersCount() == 0) return List.of();
        List<RecordHeader> headers = new ArrayList<>(record.getHeadersCount());
        for (Header header : record.getHeadersList())
            headers.add(new RecordHeader(header.getNameBytes(), header.hasValue() ? header.getValue() : null));
        return headers;
    }
}
