package akkord.protocol.services.mirror;

import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.OffsetOutOfRangeException;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.services.mirror.core.MirroredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A local replica's log, through its latest view. */
record LedLog(LocalPartition partition) implements MirroredLog {

    @Override
    public long startOffset() {
        return partition.view().logStartOffset();
    }

    @Override
    public long endOffset() {
        return partition.view().logEndOffset();
    }

    @Override
    public long highWatermark() {
        return partition.view().highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return partition.view().lastStableOffset();
    }

    @Override
    public ByteBuffer read(long offset, int bytesMax) throws IOException {
        PartitionView view = partition.view();
        try (LogSlice slice = log(view).read(offset, view.logEndOffset(), bytesMax, true)) {
            ByteBuffer batches = ByteBuffer.allocate(slice.length());
            slice.copyTo(batches);
            return batches.clear();
        } catch (OffsetOutOfRangeException deleted) {
            throw new IOException("offset " + offset + " of " + view.partition() + " has just been deleted", deleted);
        }
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(long from, long below) throws IOException {
        PartitionView view = partition.view();
        try {
            return log(view).abortedTransactions(from, below);
        } catch (OffsetOutOfRangeException deleted) {
            throw new IOException("offset " + from + " of " + view.partition() + " has just been deleted", deleted);
        }
    }

    private static LogReader log(PartitionView view) throws IOException {
        LogReader log = view.log();
        if (log == null) throw new IOException("the log of " + view.partition() + " is not open");
        return log;
    }
}
