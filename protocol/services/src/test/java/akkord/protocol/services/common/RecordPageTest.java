package akkord.protocol.services.common;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PlainBatchBuilder;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.StoredBatches;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecordPageTest {

    @Test
    void aPageHasOnlyTheRecordsFromTheOffsetToTheEndOfTheResponse() {
        ByteString batch = ByteString.copyFrom(batch(100, List.of()));
        for (ByteString bytes : List.of(batch, batch.substring(0, 300).concat(batch.substring(300)))) {
            RecordPage page = RecordPage.of(response(bytes, 6), 4);

            assertThat(page.records()).containsExactly(record(4, List.of()), record(5, List.of()));
            assertThat(page.nextOffset()).isEqualTo(6);
        }
    }

    @Test
    void aBatchOfManySmallRecordsComesInBoundedPages() {
        PartitionRecords read = response(ByteString.copyFrom(batch(20_000, List.of())), 20_001);
        List<Long> offsets = new ArrayList<>();
        for (long next = 0; next < read.getNextOffset(); ) {
            RecordPage page = RecordPage.of(read, next);
            assertThat(page.heapBytes()).isLessThan(1_100_000);
            page.records().forEach(record -> offsets.add(record.offset()));
            next = page.nextOffset();
        }
        assertThat(offsets).isEqualTo(LongStream.range(0, 20_000).boxed().toList());
    }

    @Test
    void aMalformedRecordEndsOnePageAndRefusesTheNext() {
        ByteBuffer batch = batch(3, List.of());
        batch.put(batch.limit() - 1, (byte) 100);
        RecordBatch.setProducer(batch, 0, -1, (short) -1, -1);
        PartitionRecords read = response(ByteString.copyFrom(batch), 3);

        assertThat(RecordPage.of(read, 0).nextOffset()).isEqualTo(2);
        assertThatThrownBy(() -> RecordPage.of(read, 2)).hasMessageContaining("offset 2 cannot be read");
    }

    @Test
    void subscribersSkipAMalformedBatchButNotOneWithAWrongChecksum() {
        ByteBuffer malformed = batch(3, List.of());
        // the first record's length
        malformed.put(RecordBatch.HEADER_BYTES, (byte) 126);
        PartitionRecords damaged = response(ByteString.copyFrom(malformed.duplicate()), 3);
        assertThatThrownBy(() -> RecordPage.of(damaged, 0, true)).hasMessageContaining("offset 0 cannot be read");

        RecordBatch.setProducer(malformed, 0, -1, (short) -1, -1);
        ByteBuffer atOffset3 = batch(1, List.of()).putLong(0, 3);
        PartitionRecords read = response(ByteString.copyFrom(malformed).concat(ByteString.copyFrom(atOffset3)), 4);
        assertThat(RecordPage.of(read, 0, true).nextOffset()).isEqualTo(3);
        assertThat(RecordPage.of(read, 3, true).records())
                .map(LogRecord::offset)
                .containsExactly(3L);
    }

    @Test
    void aRecordWithAWrongOffsetDoesNotHideTheRecordsBehindIt() {
        ByteBuffer batch = batch(3, List.of());
        // The first record's offset delta follows its length, attributes and time.
        batch.put(RecordBatch.HEADER_BYTES + 3, (byte) 100);
        RecordBatch.setProducer(batch, 0, -1, (short) -1, -1);

        assertThat(RecordPage.of(response(ByteString.copyFrom(batch), 3), 0).records())
                .map(LogRecord::offset)
                .containsExactly(1L, 2L);
    }

    @Test
    void aHeaderNameThatIsNoTextReadsAsOverGrpc() {
        List<RecordHeader> headers = List.of(new RecordHeader(ByteString.fromHex("61ff"), null));

        assertThat(RecordPage.of(response(ByteString.copyFrom(batch(1, headers)), 1), 0)
                        .records()
                        .get(0)
                        .headers())
                .isEqualTo(RecordProtos.record(RecordProtos.proto(record(0, headers)))
                        .headers());
    }

    private static LogRecord record(int offset, List<RecordHeader> headers) {
        return new LogRecord(offset, 1000L + offset, null, copyFromUtf8("v" + offset), headers);
    }

    private static ByteBuffer batch(int records, List<RecordHeader> headers) {
        PlainBatchBuilder batch = new PlainBatchBuilder(0);
        for (int offset = 0; offset < records; offset++)
            batch.add(1000L + offset, null, copyFromUtf8("v" + offset), headers);
        return batch.build();
    }

    private static PartitionRecords response(ByteString batches, long nextOffset) {
        return PartitionRecords.newBuilder()
                .setBatches(StoredBatches.newBuilder().setBytes(batches))
                .setNextOffset(nextOffset)
                .build();
    }
}
