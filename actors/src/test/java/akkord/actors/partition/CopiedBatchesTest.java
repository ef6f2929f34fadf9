package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.appended;
import static akkord.actors.partition.PartitionFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.TestBatch;
import akkord.actors.partition.replication.LeaderBatches;
import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.Durability;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicId;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.AbortCopiedTransactions;
import akkord.protocol.partition.PartitionCommand.AppendCopied;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader appends the batches of another cluster at their own offsets. Its leader epoch is 1. */
class CopiedBatchesTest {

    private static final int TRANSACTIONAL = 16;

    @TempDir
    Path data;

    private static ByteBuffer at(long offset, ByteBuffer batch) {
        RecordBatch.setBaseOffset(batch, 0, offset);
        RecordBatch.setPartitionLeaderEpoch(batch, 0, 77);
        return batch;
    }

    private static ByteBuffer plain(long offset) {
        return at(offset, TestBatch.of("a").build());
    }

    private static ByteBuffer inTransaction(long offset, int producer) {
        return at(
                offset,
                TestBatch.of("a")
                        .attributes(TRANSACTIONAL)
                        .producer(producer, 3, 40)
                        .build());
    }

    /** Kafka's marker has no offsets in it. */
    private static ByteBuffer marker(long offset, int producer, boolean commits) {
        return at(offset, MarkerBatch.create(producer, (short) 3, 9, commits, 1, MarkerBatch.NONE, MarkerBatch.NONE));
    }

    private static CompletableFuture<AppendResult> copy(
            PartitionFixture node, int epoch, long logEnd, long start, long end, ByteBuffer... batches) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(batches).mapToInt(ByteBuffer::remaining).sum());
        for (ByteBuffer batch : batches) all.put(batch);
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        node.taken.incrementAndGet();
        BatchBytes bytes = new BatchBytes(all.flip(), node.released::incrementAndGet);
        node.partition.tell(new AppendCopied(bytes, epoch, logEnd, start, end, Long.MAX_VALUE, answer::complete));
        return answer;
    }

    private static ByteBuffer read(PartitionFixture node, long offset) throws IOException {
        try (LogSlice slice = node.view().log().read(offset, node.view().logEndOffset(), 1 << 20, true)) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            return bytes.flip();
        }
    }

    @Test
    void gapsAreFilledSoThatAFollowerAcceptsTheBatchesBeforeTheyAreCommitted() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            appended(copy(node, 1, 0, 0, 30, plain(4), plain(5), plain(20)));

            assertThat(node.view().highWatermark()).isEqualTo(30);
            assertThat(LeaderBatches.fault(read(node, 0), 0, -1, 1, 0)).isNull();
            assertThat(RecordBatch.baseOffset(read(node, 20), 0)).isEqualTo(20);
            assertThat(RecordBatch.recordCount(read(node, 20), 0)).isEqualTo(1);
            assertThat(RecordBatch.recordCount(read(node, 19), 0)).isZero();
            node.assertEveryBufferReleasedOnce();
        }
    }

    @Test
    void anEmptyLogMovesToTheOriginalsStartAndGapsMayExceedASegment() throws IOException {
        long start = 5_000_000_000_000L;
        long far = start + 9_000_000_000L;
        TopicId topic = TopicId.random();
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic).leading()) {
            appended(copy(node, 1, 0, start, 0, plain(start + 2), plain(far), plain(far + 1)));
        }
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic).leading()) {
            assertThat(node.view().logStartOffset()).isEqualTo(start);
            assertThat(node.view().logEndOffset()).isEqualTo(far + 2);
            assertThat(RecordBatch.baseOffset(read(node, far), 0)).isEqualTo(far);
        }
    }

    @Test
    void transactionsEndAsTheirMarkersSayAndOpenOnesCanBeAborted() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            appended(copy(
                    node,
                    1,
                    0,
                    0,
                    0,
                    inTransaction(0, 1),
                    inTransaction(1, 2),
                    marker(2, 1, true),
                    marker(3, 2, false),
                    inTransaction(4, 1)));
            assertThat(node.view().lastStableOffset()).isEqualTo(4);

            CompletableFuture<AppendResult> aborted = new CompletableFuture<>();
            node.partition.tell(new AbortCopiedTransactions(1, Long.MAX_VALUE, aborted::complete));

            assertThat(appended(aborted).baseOffset()).isEqualTo(5);
            assertThat(node.view().lastStableOffset()).isEqualTo(6);
            assertThat(node.view().log().abortedTransactions(0, 6))
                    .map(AbortedTransaction::firstOffset)
                    .containsExactly(1L, 4L);
        }
    }

    @Test
    void aMarkerKeepsWhatIdentifiesItsTransactionAtTheSource() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            ByteBuffer ofAkkord = MarkerBatch.create(1, (short) 3, 41, true, 1, 0, MarkerBatch.NONE);
            ByteBuffer withRaisedEpoch =
                    MarkerBatch.create(2, (short) 4, 9, true, 1, MarkerBatch.NONE, MarkerBatch.NONE);
            appended(copy(
                    node,
                    1,
                    0,
                    0,
                    0,
                    inTransaction(0, 1),
                    inTransaction(1, 2),
                    inTransaction(2, 3),
                    at(3, ofAkkord),
                    at(4, withRaisedEpoch),
                    marker(5, 3, true)));

            assertThat(MarkerBatch.number(read(node, 3), 0)).isEqualTo((1 << 29) + 41);
            assertThat(MarkerBatch.number(read(node, 4), 0)).isEqualTo((1 << 29) + 4);
            assertThat(CopiedBatches.isSharedNumber(MarkerBatch.number(read(node, 5), 0)))
                    .isFalse();
        }
    }

    @Test
    void aMarkerThatKafkasCleanerHasRewrittenStillAbortsItsTransaction() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            ByteBuffer abort = withDeleteHorizon(marker(1, 1, false));
            appended(copy(node, 1, 0, 0, 0, inTransaction(0, 1), abort, inTransaction(2, 1), marker(3, 1, true)));

            assertThat(node.view().log().abortedTransactions(0, 4))
                    .map(AbortedTransaction::firstOffset)
                    .containsExactly(0L);
        }
    }

    /** As Kafka's cleaner rewrites a marker once it has removed the records of its transaction. */
    private static ByteBuffer withDeleteHorizon(ByteBuffer marker) {
        MemoryRecords.RecordFilter cleaner = new MemoryRecords.RecordFilter(1_000, 86_400_000) {
            @Override
            protected BatchRetentionResult checkBatchRetention(
                    org.apache.kafka.common.record.internal.RecordBatch batch) {
                return new BatchRetentionResult(BatchRetention.DELETE_EMPTY, true);
            }

            @Override
            protected boolean shouldRetainRecord(
                    org.apache.kafka.common.record.internal.RecordBatch batch,
                    org.apache.kafka.common.record.internal.Record record) {
                return true;
            }
        };
        ByteBuffer cleaned = MemoryRecords.readableRecords(marker)
                .filterTo(cleaner, ByteBuffer.allocate(256), BufferSupplier.NO_CACHING, 256)
                .outputBuffer()
                .flip();
        assertThat(RecordBatch.hasDeleteHorizon(cleaned, 0)).isTrue();
        return cleaned;
    }

    @Test
    void aLocalProducerWithTheIdOfACopiedOneIsNeitherFencedNorTakenForARetry() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            appended(copy(
                    node, 1, 0, 0, 0, at(0, TestBatch.of("a").producer(7, 0, 0).build())));

            AppendResult.Appended local =
                    appended(node.append(TestBatch.of("b").producer(7, 0, 0).build(), Acks.ALL));

            assertThat(local.baseOffset()).isEqualTo(1);
            assertThat(RecordBatch.producerId(read(node, 0), 0)).isEqualTo(CopiedBatches.producerId(7));
        }
    }

    @Test
    void anotherEpochAWrongEndAndInvalidBatchesChangeNothing() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            appended(copy(node, 1, 0, 0, 0, plain(0)));
            ByteBuffer damaged = plain(2);
            damaged.put(damaged.limit() - 1, (byte) 99);

            refused(copy(node, 0, 1, 0, 0, plain(1)), ErrorCode.FENCED_LEADER_EPOCH);
            refused(copy(node, 1, 0, 0, 0, plain(1)), ErrorCode.OFFSET_OUT_OF_RANGE);
            refused(copy(node, 1, 1, 0, 0, plain(0)), ErrorCode.CORRUPT_MESSAGE);
            refused(copy(node, 1, 1, 0, 0, plain(1), damaged), ErrorCode.CORRUPT_MESSAGE);
            refused(copy(node, 1, 1, 0, 0, plain(Long.MAX_VALUE - 1)), ErrorCode.CORRUPT_MESSAGE);

            assertThat(node.view().logEndOffset()).isEqualTo(1);
            node.assertEveryBufferReleasedOnce();
        }
    }
}
