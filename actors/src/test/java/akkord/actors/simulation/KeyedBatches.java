package akkord.actors.simulation;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The batches of a compacted partition. Each has one record, whose key and kind follow from the value of the write. */
final class KeyedBatches {

    private static final int KEYS = 61;

    /**
     * What a reader of committed records makes of a log.
     *
     * @param offsets of the latest value of each key that is not deleted
     * @param openProducers whose transactions have no marker
     */
    record Table(Map<Byte, Long> offsets, Set<Long> openProducers) {}

    private KeyedBatches() {}

    /** A batch with a record, and with the producer of {@code header}. */
    static ByteBuffer of(ByteBuffer header, long value) {
        BatchBuilder builder = new BatchBuilder(BatchCompression.NONE, 80);
        builder.add(
                0,
                ByteString.copyFrom(new byte[] {key(value)}),
                isTombstone(value) ? null : ByteString.EMPTY,
                List.of());
        ByteBuffer batch = builder.build();
        long producerId = RecordBatch.producerId(header, 0);
        short epoch = RecordBatch.producerEpoch(header, 0);
        int sequence = RecordBatch.baseSequence(header, 0);
        if (RecordBatch.isTransactional(header, 0))
            RecordBatch.setTransactionalProducer(batch, 0, producerId, epoch, sequence);
        else RecordBatch.setProducer(batch, 0, producerId, epoch, sequence);
        return batch;
    }

    static byte key(long value) {
        return (byte) (value % KEYS);
    }

    static boolean isTombstone(long value) {
        return value % 3 == 0;
    }

    static boolean hasRecord(SimulatedLog.Entry entry) {
        return !entry.removed()
                && !RecordBatch.isControl(entry.batch(), 0)
                && RecordBatch.recordCount(entry.batch(), 0) > 0;
    }

    static Table table(List<SimulatedLog.Entry> log) {
        Map<Byte, SimulatedLog.Entry> latest = new HashMap<>();
        Map<Long, List<SimulatedLog.Entry>> open = new TreeMap<>();
        for (SimulatedLog.Entry entry : log) {
            if (entry.removed()) continue;
            ByteBuffer batch = entry.batch();
            long producerId = RecordBatch.producerId(batch, 0);
            if (MarkerBatch.is(batch, 0)) {
                List<SimulatedLog.Entry> ended = open.remove(producerId);
                if (ended != null && MarkerBatch.commits(batch, 0)) ended.forEach(one -> put(latest, one));
            } else if (RecordBatch.isTransactional(batch, 0)) {
                open.computeIfAbsent(producerId, id -> new ArrayList<>()).add(entry);
            } else {
                put(latest, entry);
            }
        }
        Map<Byte, Long> offsets = new TreeMap<>();
        latest.forEach((key, entry) -> {
            if (!isTombstone(entry.value())) offsets.put(key, entry.offset());
        });
        return new Table(offsets, open.keySet());
    }

    private static void put(Map<Byte, SimulatedLog.Entry> latest, SimulatedLog.Entry entry) {
        if (hasRecord(entry))
            latest.merge(key(entry.value()), entry, (one, other) -> one.offset() > other.offset() ? one : other);
    }
}
