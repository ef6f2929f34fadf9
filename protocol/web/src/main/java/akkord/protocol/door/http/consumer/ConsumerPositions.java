package akkord.protocol.door.http.consumer;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.services.client.TopicCalls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An instance's partitions, with the next offset to deliver and the committed offset of each. No I/O. */
final class ConsumerPositions {

    /** The most recently read partition comes last, so that a busy one does not starve the others. */
    private final Set<TopicPartition> assigned = new LinkedHashSet<>();

    private final Map<TopicPartition, Long> next = new HashMap<>();
    /** The leader epoch of each offset in {@link #next}, where it is known. */
    private final Map<TopicPartition, Integer> epochs = new HashMap<>();

    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private Handout latest = Handout.none();

    /** Partitions that it had before keep their positions. */
    void assign(Collection<TopicPartition> partitions) {
        takeBackUnsent();
        assigned.clear();
        assigned.addAll(partitions);
        next.keySet().retainAll(assigned);
        epochs.keySet().retainAll(assigned);
        committed.keySet().retainAll(assigned);
    }

    List<TopicPartition> assigned() {
        return List.copyOf(assigned);
    }

    List<TopicPartition> withoutPosition() {
        return assigned.stream()
                .filter(partition -> !next.containsKey(partition))
                .toList();
    }

    /** In the order in which they are to be read. */
    Map<TopicPartition, Long> known() {
        Map<TopicPartition, Long> known = new LinkedHashMap<>();
        for (TopicPartition partition : assigned)
            if (next.containsKey(partition)) known.put(partition, next.get(partition));
        return known;
    }

    /** Counts only for an assigned partition without a position. */
    void beginAtCommitted(TopicPartition partition, EpochOffset position) {
        long offset = position.offset();
        if (offset < 0 || !assigned.contains(partition) || next.putIfAbsent(partition, offset) != null) return;
        committed.put(partition, offset);
        epochs.put(partition, position.epoch());
    }

    /** The offset with the epoch in which this instance has got to it; without one if it has not got that far. */
    EpochOffset withEpoch(TopicPartition partition, long offset) {
        boolean isReached = offset <= next.getOrDefault(partition, -1L);
        return new EpochOffset(
                offset, isReached ? epochs.getOrDefault(partition, EpochOffset.NO_EPOCH) : EpochOffset.NO_EPOCH);
    }

    void checkAssigned(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions)
            if (!assigned.contains(partition))
                throw new HttpError(
                        40903, partition + " is not assigned to this consumer now; its /assignments tells which are");
    }

    void seek(Map<TopicPartition, Long> offsets) {
        checkAssigned(offsets.keySet());
        takeBackUnsent();
        next.putAll(offsets);
        epochs.keySet().removeAll(offsets.keySet());
    }

    /** Restarts the partition at offset 0, after its topic was recreated. */
    void rewind(TopicPartition partition) {
        seek(Map.of(partition, 0L));
        committed.remove(partition);
    }

    /** Whether all records that are delivered or being sent are committed. */
    boolean isAllCommitted() {
        return committed.entrySet().containsAll(next.entrySet());
    }

    /** The positions after the delivered records, not counting a response that is still being sent. */
    Map<TopicPartition, Long> delivered() {
        Map<TopicPartition, Long> all = new HashMap<>(next);
        all.putAll(latest.unsent());
        return all;
    }

    /** Those of {@link #delivered} that have moved since their last commit. */
    Map<TopicPartition, Long> uncommitted() {
        Map<TopicPartition, Long> moved = delivered();
        moved.entrySet().removeAll(committed.entrySet());
        return moved;
    }

    void committed(Map<TopicPartition, Long> offsets) {
        committed.putAll(offsets);
        committed.keySet().retainAll(assigned);
    }

    /**
     * Takes as much of a fetch from the {@link #known} positions as fits, at least one record, and advances the
     * positions past it.
     */
    Handout take(List<PartitionRecords> fetched, long bytesMax) {
        List<PartitionRecords> taken = new ArrayList<>();
        long left = bytesMax;
        for (PartitionRecords answer : fetched) {
            if (answer.hasError()) continue;
            List<FetchedRecord> records = answer.getRecordsList();
            int count = 0;
            for (; count < records.size(); count++) {
                left -= records.get(count).getSerializedSize();
                if (left < 0 && (count > 0 || !taken.isEmpty())) break;
            }
            TopicPartition partition = TopicCalls.partition(answer);
            PartitionRecords fitting = HeldRecords.before(answer, count);
            // The log has lost records, so the committed offset is of another record than it would be now.
            if (TopicCalls.firstOffset(answer) < next.getOrDefault(partition, 0L)) committed.remove(partition);
            next.put(partition, fitting.getNextOffset());
            epochs.put(partition, EpochOffset.after(fitting).epoch());
            if (count == 0) continue;
            taken.add(fitting);
            assigned.remove(partition);
            assigned.add(partition);
        }
        latest = new Handout(taken);
        return latest;
    }

    /** Rewinds to the start of the last response, unless the connection has taken all of it. */
    void takeBackUnsent() {
        next.putAll(latest.takeBack());
    }
}
