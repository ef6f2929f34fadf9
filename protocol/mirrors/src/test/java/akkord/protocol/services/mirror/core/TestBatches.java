package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Batches as Kafka's own classes write them. */
final class TestBatches {

    private TestBatches() {}

    /** @param values null for a record that compaction has removed */
    static ByteBuffer of(long baseOffset, long timestampMillis, String... values) {
        return inFormat(RecordBatch.MAGIC, baseOffset, timestampMillis, values);
    }

    static ByteBuffer inFormat(byte magic, long baseOffset, long timestampMillis, String... values) {
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(256), magic, Compression.NONE, TimestampType.CREATE_TIME, baseOffset);
        for (int index = 0; index < values.length; index++)
            if (values[index] != null)
                builder.appendWithOffset(
                        baseOffset + index, timestampMillis, null, values[index].getBytes(StandardCharsets.UTF_8));
        return builder.build().buffer();
    }

    /**
     * One record.
     *
     * @param producerId of its transaction; negative for none
     * @param value null for a tombstone
     */
    static ByteBuffer keyed(long offset, long timestampMillis, long producerId, int key, String value) {
        SimpleRecord one = new SimpleRecord(
                timestampMillis,
                new byte[] {(byte) key},
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
        return (producerId < 0
                        ? MemoryRecords.withRecords(offset, Compression.NONE, one)
                        : MemoryRecords.withTransactionalRecords(
                                offset, Compression.NONE, producerId, (short) 0, 0, 0, one))
                .buffer();
    }

    static ByteBuffer joined(List<ByteBuffer> batches) {
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> all.put(batch.duplicate()));
        return all.flip();
    }
}
