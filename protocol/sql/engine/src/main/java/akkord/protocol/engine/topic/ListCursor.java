package akkord.protocol.engine.topic;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads records that are in memory. */
public final class ListCursor implements RecordCursor {
    private final List<PartitionRecords> batch;
    private int part;
    private int next;

    public ListCursor(List<PartitionRecords> batch) {
        this.batch = batch;
    }

    @Override
    public @Nullable FetchedRecord next() {
        for (; part < batch.size(); part++, next = 0)
            if (next < batch.get(part).getRecordsCount()) return batch.get(part).getRecords(next++);
        return null;
    }

    @Override
    public int partition() {
        return batch.get(part).getPartition();
    }

    @Override
    public void close() {}
}
