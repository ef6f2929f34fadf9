package akkord.client;

import java.util.HashMap;
import java.util.Map;

/** An idempotent producer's id, and its epoch and next sequence number in each partition. A partition has one write at a time. */
final class Sequences {

    /** The id is replaced before a partition's epochs run out, and before deleted topics take much memory. */
    private static final int EPOCH_MAX = 30_000;

    private static final int PARTITIONS_MAX = 50_000;

    record Numbers(long producerId, short epoch, int sequence) {}

    private final long producerId;
    private final Map<TopicPartition, Numbers> next = new HashMap<>();
    private boolean isWornOut;

    Sequences(long producerId) {
        this.producerId = producerId;
    }

    /**
     * The numbers of a new write. Unless it is reported as {@link #written}, the write after it begins a new epoch, which fences its
     * late attempts and closes the gap that it may have left.
     */
    Numbers begin(TopicPartition partition) {
        Numbers numbers = next.getOrDefault(partition, new Numbers(producerId, (short) 0, 0));
        next.put(partition, new Numbers(producerId, (short) (numbers.epoch() + 1), 0));
        isWornOut |= numbers.epoch() >= EPOCH_MAX || next.size() > PARTITIONS_MAX;
        return numbers;
    }

    void written(TopicPartition partition, Numbers numbers, int records) {
        next.put(
                partition,
                new Numbers(producerId, numbers.epoch(), (numbers.sequence() + records) & Integer.MAX_VALUE));
    }

    /** Whether the producer should take a new id before its next write. */
    boolean isWornOut() {
        return isWornOut;
    }
}
