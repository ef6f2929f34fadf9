package akkord.protocol.door.kafka.share;

import akkord.protocol.partition.AbortedBatches;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.share.AcquiredOffsets;
import akkord.protocol.share.OffsetRange;
import akkord.protocol.share.ShareReply.AcquiredRange;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The batches that hold the acquired records. Offsets that compaction has emptied inside a batch count as delivered: the client
 * acknowledges them as gaps.
 *
 * @param slice null if no offset is delivered
 * @param from the first offset of the slice's last batch
 * @param through the last offset of that batch, which may hold more than was acquired
 */
record AcquiredSlice(@Nullable LogSlice slice, AcquiredOffsets offsets, long from, long through) {

    /**
     * @param ranges in the order of their offsets, at least one
     * @param below the first offset that cannot be read
     * @param bytesMax bounds the slice, but for one batch if {@code atLeastOneBatch}
     * @param committed whether records of aborted transactions are left out
     */
    static AcquiredSlice read(
            LogReader log,
            List<AcquiredRange> ranges,
            long below,
            int bytesMax,
            boolean atLeastOneBatch,
            boolean committed)
            throws IOException {
        long first = ranges.get(0).firstOffset();
        LogSlice slice = log.read(first, below, bytesMax, atLeastOneBatch);
        try {
            AbortedBatches aborted = committed ? new AbortedBatches(log, Math.min(below, slice.endOffset())) : null;
            // compaction may leave no batch up to the end
            boolean isEmptyToEnd = slice.length() == 0 && atLeastOneBatch && !slice.isCutShort();
            return cut(slice, ranges, isEmptyToEnd ? below : first, below, aborted);
        } catch (IOException | RuntimeException fault) {
            slice.close();
            throw fault;
        }
    }

    /**
     * The offsets of the last batch behind the delivered ones, if there are any. Earlier batches of the slice may be aborted, so
     * their offsets are left out.
     */
    @Nullable
    OffsetRange rest() {
        List<AcquiredRange> delivered = offsets.delivered();
        if (delivered.isEmpty()) return null;
        long last = delivered.get(delivered.size() - 1).lastOffset();
        return last < through ? new OffsetRange(Math.max(last + 1, from), through) : null;
    }

    /** If the acquired offsets end in a gap, it walks on to the next record, so that the whole gap is skipped at once. */
    private static AcquiredSlice cut(
            LogSlice slice, List<AcquiredRange> ranges, long emptyBelow, long below, @Nullable AbortedBatches aborted)
            throws IOException {
        long last = ranges.get(ranges.size() - 1).lastOffset();
        SliceBatches batches = new SliceBatches(slice);
        AcquiredOffsets.Found found = new AcquiredOffsets.Found();
        int length = 0;
        long readEnd = emptyBelow;
        long from = -1;
        long through = -1;
        while (through < last && batches.next()) {
            boolean hasRecords = batches.hasRecords(aborted);
            if (hasRecords && batches.base() > last) {
                readEnd = batches.base();
                break;
            }
            readEnd = batches.last() + 1;
            if (!hasRecords) continue;
            found.add(batches.base(), batches.last());
            length = batches.end();
            from = batches.base();
            through = batches.last();
        }
        AcquiredOffsets offsets = AcquiredOffsets.of(ranges, found.ranges(), Math.min(readEnd, below));
        if (!offsets.delivered().isEmpty())
            return new AcquiredSlice(CutSlice.of(slice, length), offsets, from, through);
        slice.close();
        return new AcquiredSlice(null, offsets, from, through);
    }
}
