package akkord.actors.partition.replication;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the batches that a follower has fetched, which it then stores unchanged. */
public final class LeaderBatches {

    private LeaderBatches() {}

    /**
     * Describes the first fault in the batches from position to limit, or returns null. Each batch must be whole, have
     * a valid checksum and a higher offset than the previous one, and have an epoch between the previous batch's and
     * the leader's. Compaction may leave gaps in the offsets, but only among committed records. That is checked only in
     * the leader's own epoch: for earlier epochs its high watermark may be too low, and may be waiting for this
     * follower.
     */
    public static @Nullable String fault(
            ByteBuffer bytes, long logEndOffset, int lastEpoch, int leaderEpoch, long highWatermark) {
        long offset = logEndOffset;
        int epoch = lastEpoch;
        int at = bytes.position();
        while (at < bytes.limit()) {
            BatchFault fault = BatchCheck.fault(bytes, at, bytes.limit());
            if (fault != null) return "the batch at offset " + offset + " came damaged: " + fault;
            long base = RecordBatch.baseOffset(bytes, at);
            int batchEpoch = RecordBatch.partitionLeaderEpoch(bytes, at);
            boolean mayLeaveOut = batchEpoch < leaderEpoch || RecordBatch.lastOffset(bytes, at) < highWatermark;
            if (base < offset || (base > offset && !mayLeaveOut))
                return "offset " + base + " came where " + offset + " was next";
            if (batchEpoch < epoch || batchEpoch > leaderEpoch)
                return "the batch at offset " + offset + " is of leader epoch " + batchEpoch + ", after " + epoch
                        + " and under a leader of " + leaderEpoch;
            epoch = batchEpoch;
            offset = RecordBatch.lastOffset(bytes, at) + 1;
            at += RecordBatch.sizeInBytes(bytes, at);
        }
        return null;
    }

    /** Whether the first batch, which must be whole, begins before {@code offset} and holds it. */
    public static boolean isInsideFirst(ByteBuffer bytes, long offset) {
        int at = bytes.position();
        return BatchCheck.fault(bytes, at, bytes.limit()) == null
                && RecordBatch.baseOffset(bytes, at) < offset
                && RecordBatch.lastOffset(bytes, at) >= offset;
    }

    /** Splits the batches where the leader epoch changes, because one append to the log has one epoch. */
    public static List<ByteBuffer> byEpoch(ByteBuffer bytes) {
        List<ByteBuffer> runs = new ArrayList<>(1);
        int from = bytes.position();
        for (int at = from; at < bytes.limit(); ) {
            int next = at + RecordBatch.sizeInBytes(bytes, at);
            boolean last = next >= bytes.limit() || epoch(bytes, next) != epoch(bytes, at);
            if (last) {
                runs.add(bytes.duplicate().position(from).limit(next));
                from = next;
            }
            at = next;
        }
        return runs;
    }

    public static int epoch(ByteBuffer bytes, int at) {
        return RecordBatch.partitionLeaderEpoch(bytes, at);
    }
}
