package akkord.protocol.services.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Cause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cases that the simulations do not have: old formats, topics that were taken over, and batches of several records. */
class PartitionMirrorTest {

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private record Log(ByteBuffer batch, long endOffset, long lastStableOffset) implements MirroredLog {
        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public long highWatermark() {
            return endOffset;
        }

        @Override
        public ByteBuffer read(long offset, int bytesMax) {
            return batch.duplicate();
        }
    }

    /** It has found its one batch, of three records, at the source. */
    private static PartitionMirror copying(long lastStableOffset) throws IOException {
        ByteBuffer batch = TestBatches.of(0, 1, "a", "b", "c");
        PartitionMirror mirror = new PartitionMirror(
                new Log(batch, 3, lastStableOffset),
                new PartitionMirror.Terms(true, false, false, false, false, false, Long.MAX_VALUE),
                new PartitionMirror.Limits(1 << 20, 8, 0, 1 << 20));
        mirror.onRange(0, 3, 0);
        mirror.onRead(0, new SourceRead(TestBatches.of(0, 1, "a", null, "c"), 0, 3, 3, true), 0);
        assertThat(mirror.isCopying()).isTrue();
        return mirror;
    }

    private static MirrorEffect stop(Cause cause, long offset) {
        return new MirrorEffect.Stop(new MirroredTopic.Stop(cause, offset));
    }

    @Test
    void aTransactionThatIsOpenOnlyHereStopsThePartition() throws IOException {
        PartitionMirror mirror = copying(1);
        assertThat(mirror.onRead(3, new SourceRead(NONE, 0, 3, 1, true), 0)).isEmpty();
        assertThat(mirror.onRead(3, new SourceRead(NONE, 0, 3, 3, true), 0)).isEmpty();
        assertThat(mirror.onRead(3, new SourceRead(NONE, 0, 3, 3, true), 0))
                .containsExactly(stop(Cause.MARKER_LOST, 1));
    }

    /** The effects of comparing a compacted log that was taken over, and has one record, with the source's batch. */
    private static List<MirrorEffect> takenOver(boolean mayDiscard, ByteBuffer atSource) throws IOException {
        PartitionMirror mirror = new PartitionMirror(
                new Log(TestBatches.of(0, 1, "a"), 1, 1),
                new PartitionMirror.Terms(true, false, false, mayDiscard, true, false, Long.MAX_VALUE),
                new PartitionMirror.Limits(1 << 20, 8, 0, 1 << 20));
        mirror.onRange(0, 9, 0);
        return mirror.onRead(0, new SourceRead(atSource, 0, 9, 9, true), 0);
    }

    @Test
    void aCompactedLogThatWasTakenOverContinuesOnlyIfTheSourceHasItsLastBatch() throws IOException {
        assertThat(takenOver(false, TestBatches.of(0, 1, "a"))).containsExactly(new MirrorEffect.Realigned());
        assertThat(takenOver(false, TestBatches.of(8, 1, "z"))).containsExactly(stop(Cause.UNCONFIRMED, 0));
        assertThat(takenOver(true, TestBatches.of(8, 1, "z"))).containsExactly(new MirrorEffect.Truncate(0));
    }

    @Test
    void batchesAreCopiedUpToAnOldFormatWhichStopsThePartition() throws IOException {
        PartitionMirror mirror = copying(3);
        ByteBuffer current = TestBatches.of(3, 1, "d");
        ByteBuffer old = TestBatches.inFormat((byte) 1, 4, 1, "e");

        assertThat(mirror.onRead(3, new SourceRead(TestBatches.joined(List.of(current, old)), 0, 5, 5, true), 0))
                .containsExactly(new MirrorEffect.Append(current, current.remaining(), 3, 0, 4));
        assertThat(mirror.onRead(4, new SourceRead(old, 0, 5, 5, true), 0)).containsExactly(stop(Cause.OLD_FORMAT, 4));
    }

    @Test
    void aPartOfABatchIsNotCopied() throws IOException {
        ByteBuffer part = TestBatches.of(3, 1, "d");

        assertThat(copying(3).onRead(3, new SourceRead(part.limit(part.limit() - 1), 0, 4, 4, true), 0))
                .isEmpty();
    }

    @Test
    void aComparisonNamesTheFirstRecordThatDiffers() {
        ByteBuffer here = TestBatches.of(0, 1, "a", "b", "c");

        assertThat(new LogComparison(false, 1 << 20)
                        .compare(here, TestBatches.of(0, 1, "a", "x", "c"), 0, 3)
                        .difference())
                .isEqualTo("offset 1 has another value than at the source");
        assertThat(new LogComparison(false, 1 << 20)
                        .compare(here, TestBatches.of(0, 1, "a", null, "c"), 0, 3)
                        .difference())
                .isEqualTo("offset 1 has a record only here");
        assertThat(new LogComparison(true, 1 << 20)
                        .compare(marker(true), marker(false), 0, 1)
                        .difference())
                .contains("another transaction marker");
    }

    private static ByteBuffer marker(boolean commits) {
        return MarkerBatch.create(7, (short) 0, 0, commits, 1, MarkerBatch.NONE, MarkerBatch.NONE);
    }
}
