package akkord.system.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.codec.RecordNumbers;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.codec.RecordTimes;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

/** The batches get a valid length and checksum after their damage, as if a producer had written them so. */
@Execution(ExecutionMode.CONCURRENT)
class BatchMutationTest {

    private static final int DECOMPRESSED_BYTES_MAX = 4 << 20;

    @ParameterizedTest
    @EnumSource
    void everyWayToOpenABatch(BatchCompression codec) throws Exception {
        List<byte[]> batches = new ArrayList<>(List.of(batch(codec)));
        // librdkafka writes snappy without framing
        if (codec == BatchCompression.SNAPPY) batches.add(withRecords(Snappy.compress(records(BatchCompression.NONE))));
        List<Mutator.Parser<ByteBuffer>> readers = List.of(
                BatchMutationTest::read,
                RecordNumbers::areCounted,
                batch -> RecordTimes.firstAtOrAfter(batch, Long.MAX_VALUE, 0),
                batch -> new RecordSieve(DECOMPRESSED_BYTES_MAX)
                        .sift(batch, 0, (bytes, at, length, offset, hasValue) -> offset != 1, 5));
        for (Mutator.Parser<ByteBuffer> reader : readers)
            Mutator.check(batches, IOException.class, input -> {
                ByteBuffer batch = sealed(codec, input);
                if (BatchCheck.fault(batch, 0, batch.limit()) == null) reader.parse(batch);
            });
    }

    @Test
    void aValidSnappyBlockAboveTheLimitIsRefused() throws Exception {
        ByteBuffer batch =
                sealed(BatchCompression.SNAPPY, withRecords(Snappy.compress(new byte[DECOMPRESSED_BYTES_MAX + 1])));
        assertThatThrownBy(() -> read(batch)).isInstanceOf(BatchTooLargeException.class);
    }

    @Test
    void thousandsOfEmptyGzipMembersDoNotOverflowTheStack() throws Exception {
        ByteArrayOutputStream empty = new ByteArrayOutputStream();
        new GZIPOutputStream(empty).close();
        byte[][] members = new byte[40_000][];
        Arrays.fill(members, empty.toByteArray());
        members[members.length - 1] = records(BatchCompression.GZIP);
        assertThat(read(sealed(BatchCompression.GZIP, withRecords(Bytes.concat(members)))))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    void aSearchByTimeNamesTheOffsetOfAnUnreadableBatch(BatchCompression codec) throws IOException {
        ByteBuffer batch = sealed(codec, withRecords(new byte[30])).putLong(0, 4711);
        assertThat(RecordTimes.firstAtOrAfter(batch, 0, 0).orElseThrow().offset())
                .isEqualTo(4711);
    }

    private static int read(ByteBuffer batch) throws IOException {
        int count = 0;
        for (BatchReader reader = new BatchReader(batch, DECOMPRESSED_BYTES_MAX); reader.next(); count++) {
            reader.key();
            reader.value();
            reader.headers();
        }
        return count;
    }

    private static byte[] batch(BatchCompression codec) {
        ByteString text = ByteString.copyFromUtf8("abcabcabcabc");
        BatchBuilder builder = new BatchBuilder(codec, 5_000);
        builder.add(1, text, text, List.of(new RecordHeader(text, text), new RecordHeader(text, null)));
        builder.add(2, null, text, List.of());
        builder.add(3, text, null, List.of());
        return ByteString.copyFrom(builder.build()).toByteArray();
    }

    private static byte[] records(BatchCompression codec) {
        byte[] batch = batch(codec);
        return Arrays.copyOfRange(batch, RecordBatch.HEADER_BYTES, batch.length);
    }

    private static byte[] withRecords(byte[] records) {
        return Bytes.concat(Arrays.copyOf(batch(BatchCompression.NONE), RecordBatch.HEADER_BYTES), records);
    }

    private static ByteBuffer sealed(BatchCompression codec, byte[] bytes) {
        ByteBuffer batch = ByteBuffer.wrap(Arrays.copyOf(bytes, Math.max(bytes.length, RecordBatch.HEADER_BYTES)));
        RecordBatch.setCodecAndSize(batch, 0, codec.ordinal(), batch.limit());
        return batch;
    }
}
