package akkord.sharding.backup;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds a partition's batches of transactions that were aborted or still open at the cut.
 */
final class UncommittedBatches implements BatchReader.Filter {

    /** By producer id: the first offset of its open transaction. */
    private final Map<Long, Long> open = new HashMap<>();

    /** By producer id: the aborted offset ranges, from start to exclusive end. */
    private final Map<Long, NavigableMap<Long, Long>> aborted = new HashMap<>();

    static UncommittedBatches of(BackupFiles folder, BackupTopic topic, BackupPartition partition) throws IOException {
        UncommittedBatches uncommitted = new UncommittedBatches();
        try (BatchFile file = folder.batches(topic, partition)) {
            while (file.hasNext()) uncommitted.add(file.next());
        }
        return uncommitted;
    }

    private void add(ByteBuffer batch) {
        if (!RecordBatch.isTransactional(batch, 0)) return;
        long producer = RecordBatch.producerId(batch, 0);
        if (!RecordBatch.isControl(batch, 0)) open.putIfAbsent(producer, RecordBatch.baseOffset(batch, 0));
        else if (MarkerBatch.is(batch, 0) && MarkerBatch.firstOffset(batch, 0) != MarkerBatch.NONE)
            end(producer, batch);
    }

    /**
     * Ends the producer's transaction. Open batches before the first offset of a commit lost their own marker to
     * compaction, and count as aborted.
     */
    private void end(long producer, ByteBuffer marker) {
        Long from = open.remove(producer);
        long below =
                MarkerBatch.commits(marker, 0) ? MarkerBatch.firstOffset(marker, 0) : RecordBatch.baseOffset(marker, 0);
        if (from != null && from < below)
            aborted.computeIfAbsent(producer, first -> new TreeMap<>()).put(from, below);
    }

    @Override
    public boolean isLeftOut(ByteBuffer buffer, int at) {
        if (!RecordBatch.isTransactional(buffer, at)) return false;
        long producer = RecordBatch.producerId(buffer, at);
        long offset = RecordBatch.baseOffset(buffer, at);
        if (offset >= open.getOrDefault(producer, Long.MAX_VALUE)) return true;
        Map.Entry<Long, Long> range =
                aborted.getOrDefault(producer, Collections.emptyNavigableMap()).floorEntry(offset);
        return range != null && offset < range.getValue();
    }
}
