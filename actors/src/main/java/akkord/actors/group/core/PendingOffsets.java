package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.OffsetsPending;
import akkord.protocol.domain.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of open transactions. They are ordered by when they were sent, not by when their transactions end: an
 * offset that takes effect discards all earlier pending offsets of its partition.
 */
final class PendingOffsets {

    private final Map<Long, Transaction> transactions = new HashMap<>();
    /** By partition, the producers that have committed it, the latest last. */
    private final Map<TopicPartition, List<Long>> producers = new LinkedHashMap<>();

    /** @param offsets by partition; never empty */
    record Transaction(short epoch, int number, Map<TopicPartition, CommittedOffset> offsets) {}

    boolean isEmpty() {
        return transactions.isEmpty();
    }

    /** The producer's open transaction; null if it has no offsets in this group. */
    @Nullable
    Transaction transaction(long producerId) {
        return transactions.get(producerId);
    }

    boolean has(TopicPartition partition) {
        return producers.containsKey(partition);
    }

    Collection<TopicPartition> partitions() {
        return producers.keySet();
    }

    /** The pending offsets of a partition, oldest first. */
    List<CommittedOffset> of(TopicPartition partition) {
        List<CommittedOffset> offsets = new ArrayList<>();
        for (long producer : producers.getOrDefault(partition, List.of()))
            offsets.add(Objects.requireNonNull(open(producer).offsets().get(partition), "a producer's own"));
        return offsets;
    }

    private Transaction open(long producerId) {
        return Objects.requireNonNull(transactions.get(producerId), "who has an offset here has a transaction");
    }

    void add(OffsetsPending committed) {
        for (CommittedOffset offset : committed.offsets())
            add(new PendingOffset(committed.producerId(), committed.epoch(), committed.transaction(), offset));
    }

    void add(PendingOffset pending) {
        TopicPartition partition = pending.offset().partition();
        Transaction former = transactions.get(pending.producerId());
        // defensive: the group missed the end of the previous transaction, which the transaction coordinator prevents
        if (former != null && former.number() != pending.transaction()) remove(pending.producerId());
        transactions
                .computeIfAbsent(
                        pending.producerId(),
                        id -> new Transaction(pending.epoch(), pending.transaction(), new LinkedHashMap<>()))
                .offsets()
                .put(partition, pending.offset());
        List<Long> writers = producers.computeIfAbsent(partition, none -> new ArrayList<>(1));
        writers.remove(pending.producerId());
        writers.add(pending.producerId());
    }

    /** Discards all pending offsets of the partition, however their transactions end. */
    void drop(TopicPartition partition) {
        for (long producer : producers.getOrDefault(partition, List.of())) drop(partition, producer);
        producers.remove(partition);
    }

    private void drop(TopicPartition partition, long producerId) {
        Map<TopicPartition, CommittedOffset> offsets = open(producerId).offsets();
        offsets.remove(partition);
        if (offsets.isEmpty()) transactions.remove(producerId);
    }

    /**
     * Removes the producer's transaction.
     *
     * @return its offsets
     */
    Collection<CommittedOffset> remove(long producerId) {
        Transaction ended = transactions.remove(producerId);
        if (ended == null) return List.of();
        for (TopicPartition partition : ended.offsets().keySet()) forget(partition, producerId);
        return ended.offsets().values();
    }

    private void forget(TopicPartition partition, long producerId) {
        List<Long> writers = producers.getOrDefault(partition, List.of());
        writers.remove(producerId);
        if (writers.isEmpty()) producers.remove(partition);
    }

    /** Like {@link #remove}, but also discards the earlier pending offsets of the same partitions. */
    Collection<CommittedOffset> commit(long producerId) {
        Transaction committed = transactions.get(producerId);
        if (committed == null) return List.of();
        for (TopicPartition partition : committed.offsets().keySet()) {
            List<Long> writers = producers.getOrDefault(partition, List.of());
            while (writers.get(0) != producerId) drop(partition, writers.remove(0));
        }
        return remove(producerId);
    }

    void clear() {
        transactions.clear();
        producers.clear();
    }

    /** All pending offsets, in an order from which {@link #add} rebuilds the same state. */
    List<PendingOffset> stored() {
        List<PendingOffset> all = new ArrayList<>();
        producers.forEach((partition, writers) -> writers.forEach(producer -> {
            Transaction open = open(producer);
            CommittedOffset offset = Objects.requireNonNull(open.offsets().get(partition), "a producer's own");
            all.add(new PendingOffset(producer, open.epoch(), open.number(), offset));
        }));
        return all;
    }
}
