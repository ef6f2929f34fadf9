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
 * What a follower was given and asks for again. It takes no batch whose checksum is wrong: so the leader looks whether its disk is to
 * blame. Nobody looks at what is sent otherwise. What else a follower refuses may be the same on every replica, and copying would not
 * help.
 */
final class RefusedRecords {

    private RefusedRecords() {}

    /** The first batch that is not what was written; null if all are. @param wanted it may begin with deleted records, below */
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
