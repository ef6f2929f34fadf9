package akkord.protocol.door.kafka.follower;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks records that a follower requests a second time. Followers reject batches with a wrong checksum, so the leader
 * checks whether its own copy is corrupt; it does not otherwise verify what it sends. Other reasons for rejection may
 * apply to every replica, so copying from another would not help.
 */
final class RefusedRecords {

    private RefusedRecords() {}

    /**
     * The first corrupt batch, or null.
     *
     * @param wanted the fetch offset; the first batch may begin below it, with deleted records
     */
    static @Nullable ReportBadBatch damage(LogSlice slice, long wanted) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.length());
        slice.copyTo(bytes);
        bytes.flip();
        long offset = slice.firstBatchOffset();
        for (int at = 0; at < bytes.limit(); at += RecordBatch.sizeInBytes(bytes, at)) {
            BatchFault fault = BatchCheck.fault(bytes, at, bytes.limit());
            if (fault != null) {
                DamagedLogException damaged = slice.damaged(at, "a follower cannot take this batch: " + fault);
                return new ReportBadBatch(Math.max(offset, wanted), String.valueOf(damaged.getMessage()));
            }
            offset = RecordBatch.lastOffset(bytes, at) + 1;
        }
        return null;
    }
}
