package akkord.protocol.door.kafka.follower;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The check of records that a follower requests a second time. Followers reject batches with a wrong checksum or leader epoch, so
 * the leader checks whether its own copy is corrupt; it does not otherwise verify what it sends.
 *
 * @param damage the first corrupt batch, or null
 * @param corrected the batches to send instead, if one had a wrong leader epoch. No checksum covers that field, but the log's epoch
 *     checkpoint has the right value
 */
record RefusedRecords(
        @Nullable ReportBadBatch damage, @Nullable ByteBuffer corrected) {

    static final RefusedRecords INTACT = new RefusedRecords(null, null);

    /** @param wanted the fetch offset; the first batch may begin below it, with deleted records */
    static RefusedRecords check(LogSlice slice, long wanted, LogReader log) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.length());
        slice.copyTo(bytes);
        bytes.flip();
        RefusedRecords result = INTACT;
        long offset = Math.max(slice.firstBatchOffset(), wanted);
        for (int at = 0; at < bytes.limit(); at += RecordBatch.sizeInBytes(bytes, at)) {
            BatchFault fault = BatchCheck.fault(bytes, at, bytes.limit());
            if (fault != null) return new RefusedRecords(report(slice, at, offset, fault.toString()), null);
            long lastOffset = RecordBatch.lastOffset(bytes, at);
            int stored = RecordBatch.partitionLeaderEpoch(bytes, at);
            int epoch = log.epochAt(lastOffset);
            if (epoch >= 0 && stored != epoch) {
                RecordBatch.setPartitionLeaderEpoch(bytes, at, epoch);
                String what = "its leader epoch is " + stored + " instead of " + epoch;
                if (result.damage() == null) result = new RefusedRecords(report(slice, at, offset, what), bytes);
            }
            offset = lastOffset + 1;
        }
        return result;
    }

    private static ReportBadBatch report(LogSlice slice, int at, long offset, String what) {
        String message =
                slice.damaged(at, "a follower cannot take this batch: " + what).getMessage();
        return new ReportBadBatch(offset, String.valueOf(message));
    }
}
