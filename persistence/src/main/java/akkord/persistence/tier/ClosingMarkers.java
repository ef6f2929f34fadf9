package akkord.persistence.tier;

import akkord.persistence.log.producers.ProducerEntry;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The markers that a restore appends for the transactions whose records were uploaded, but whose own markers were not. */
final class ClosingMarkers {

    private static final int UNKNOWN_NUMBER = -1;

    private record Ending(long producerId, int number, boolean commits) {}

    private final RemoteSegment last;

    /** By the transaction's first offset. */
    private final NavigableMap<Long, Ending> endings = new TreeMap<>();

    /** @param last the partition's last uploaded segment */
    ClosingMarkers(RemoteSegment last) {
        this.last = last;
    }

    void commit(Commit commit) {
        if (commit.markerOffset() >= last.endOffset())
            endings.put(commit.firstOffset(), new Ending(commit.producerId(), commit.number(), true));
    }

    void abort(AbortedTransaction aborted) {
        if (aborted.lastOffset() >= last.endOffset())
            endings.put(aborted.firstOffset(), new Ending(aborted.producerId(), UNKNOWN_NUMBER, false));
    }

    int count() {
        return endings.size();
    }

    /**
     * The batches, from the last segment's end on. They have its largest timestamp, so no search by time finds them first.
     *
     * @param producers the state at the last segment's end
     */
    byte[] encode(ProducerSnapshot producers) {
        Map<Long, Short> epochs = new HashMap<>();
        for (ProducerEntry entry : producers.entries()) epochs.put(entry.producerId(), entry.epoch());
        ByteBuffer out = ByteBuffer.allocate(count() * MarkerBatch.BYTES_MAX);
        long offset = last.endOffset();
        for (Map.Entry<Long, Ending> open : endings.entrySet()) {
            Ending ending = open.getValue();
            Long nextOpen = endings.higherKey(open.getKey());
            ByteBuffer marker = MarkerBatch.create(
                    ending.producerId(),
                    epochs.getOrDefault(ending.producerId(), (short) 0),
                    ending.number(),
                    ending.commits(),
                    last.maxTimestamp(),
                    open.getKey(),
                    nextOpen == null ? MarkerBatch.NONE : nextOpen);
            RecordBatch.setBaseOffset(marker, 0, offset++);
            RecordBatch.setPartitionLeaderEpoch(marker, 0, 0);
            out.put(marker);
        }
        return Arrays.copyOf(out.array(), out.position());
    }
}
