package akkord.persistence.log;

import akkord.persistence.log.compaction.Cleanable;
import akkord.persistence.log.compaction.KeyOffsets;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.partition.AbortedBatches;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/** The first step of a compaction pass: finds the latest offset of each key in the dirty part of a log. One thread. */
final class KeyMapping {

    private final KeyOffsets keys;
    private final RecordSieve sieve;
    private final CompactionBudget budget;
    private final long from;
    private final long wantedBelow;
    private long mappedBelow;

    KeyMapping(Cleanable range, RecordSieve sieve, CompactionBudget budget) {
        this.sieve = sieve;
        this.budget = budget;
        this.from = range.from();
        this.wantedBelow = range.below();
        this.mappedBelow = range.below();
        this.keys = new KeyOffsets(
                budget.keyBytesMax(), budget.keyLoad(), from, wantedBelow - from, new SplittableRandom());
    }

    KeyOffsets keys() {
        return keys;
    }

    /** Maps the committed records. Returns the offset up to which it did: less than the range's end if the map is full. */
    long map(List<ClosedSegment> segments, LogReader log) throws IOException {
        for (ClosedSegment one : segments) {
            if (one.endOffset() <= from || isFull()) continue;
            AbortedBatches aborted = new AbortedBatches(log, one.endOffset());
            try (SegmentScan scan = new SegmentScan(one.segment(), one.bytes(), budget)) {
                while (scan.next() && !isFull()) {
                    ByteBuffer batches = scan.batches();
                    boolean isAborted = aborted.has(batches, scan.at());
                    if (!isAborted && !RecordBatch.isControl(batches, scan.at()) && batches.hasArray())
                        mapBatch(batches, scan.at());
                }
            }
        }
        return mappedBelow;
    }

    private boolean isFull() {
        return mappedBelow < wantedBelow;
    }

    private void mapBatch(ByteBuffer batches, int at) throws IOException {
        try {
            sieve.show(batches, at, this::mapRecord);
        } catch (BatchTooLargeException | DamagedBatchException unreadable) {
            // The second step keeps such a batch as it is.
        }
    }

    private boolean mapRecord(byte[] bytes, int keyAt, int keyBytes, long offset, boolean hasValue) {
        boolean isDirty = offset >= from && offset < wantedBelow && keyBytes >= 0 && !isFull();
        if (isDirty && !keys.put(bytes, keyAt, keyBytes, offset)) mappedBelow = offset;
        return true;
    }
}
