package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The transactions that are open at the end of a mirrored log, and whose marker may have been in a gap of the source's next batches.
 * Copying across such a gap would end them with their producer's next marker, which may have the other outcome.
 *
 * <p>A source removes a marker only after it has removed all transactional batches of that transaction. So if it still has one of them
 * after the gap was seen, the marker was not in the gap.
 */
final class OpenTransactions {

    private static final int READ_BYTES = 1 << 20;

    /** Offsets for which the source has no batch, or an empty one that may have been a marker. */
    record Gap(long fromOffset, long belowOffset) {}

    /** The first offset of each transaction that has not been found at the source yet, by producer id. */
    private final Map<Long, Long> firstOffsets = new HashMap<>();

    private final Set<Gap> gaps = new HashSet<>();
    private final long endOffset;

    /** @param next the source's batches from the log's end on, which end at {@code nextEndOffset} */
    OpenTransactions(MirroredLog log, ByteBuffer next, long nextEndOffset) throws IOException {
        endOffset = log.endOffset();
        Set<Long> endedBeforeGap = new HashSet<>();
        long expected = endOffset;
        for (int at = next.position(); at < next.limit(); at += RecordBatch.sizeInBytes(next, at)) {
            if (RecordBatch.recordCount(next, at) == 0 && RecordBatch.baseSequence(next, at) < 0) continue;
            if (RecordBatch.baseOffset(next, at) > expected)
                gaps.add(new Gap(expected, RecordBatch.baseOffset(next, at)));
            if (gaps.isEmpty() && CopiedBatches.isMarker(next, at)) endedBeforeGap.add(producer(next, at));
            expected = RecordBatch.lastOffset(next, at) + 1;
        }
        if (nextEndOffset > expected) gaps.add(new Gap(expected, nextEndOffset));
        if (!gaps.isEmpty()) readUnstable(log);
        firstOffsets.keySet().removeAll(endedBeforeGap);
    }

    private void readUnstable(MirroredLog log) throws IOException {
        for (long offset = Math.max(log.startOffset(), log.lastStableOffset()); offset < endOffset; ) {
            ByteBuffer batches = log.read(offset, READ_BYTES);
            if (!batches.hasRemaining()) throw new IOException("the log has no batch at offset " + offset);
            for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
                if (CopiedBatches.isMarker(batches, at)) firstOffsets.remove(producer(batches, at));
                else if (isOfTransaction(batches, at))
                    firstOffsets.putIfAbsent(producer(batches, at), RecordBatch.baseOffset(batches, at));
            }
            offset = RecordBatch.endOffset(batches);
        }
    }

    static long producer(ByteBuffer batches, int at) {
        return CopiedBatches.producerId(RecordBatch.producerId(batches, at));
    }

    private static boolean isOfTransaction(ByteBuffer batches, int at) {
        return RecordBatch.isTransactional(batches, at) && !RecordBatch.isControl(batches, at);
    }

    Set<Gap> gaps() {
        return gaps;
    }

    boolean isEmpty() {
        return firstOffsets.isEmpty();
    }

    /** Of the oldest transaction that has not been found. There must be one. */
    long firstOffset() {
        return Collections.min(firstOffsets.values());
    }

    /** Removes the transactions of which these batches of the source are a part. */
    void removeFoundIn(ByteBuffer batches) {
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            long offset = RecordBatch.baseOffset(batches, at);
            Long first = isOfTransaction(batches, at) ? firstOffsets.get(producer(batches, at)) : null;
            if (first != null && first <= offset && offset < endOffset) firstOffsets.remove(producer(batches, at));
        }
    }
}
