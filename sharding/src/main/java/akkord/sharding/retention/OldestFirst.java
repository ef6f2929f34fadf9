package akkord.sharding.retention;

import akkord.protocol.partition.LogReader.StoredFile;
import akkord.protocol.retention.BudgetMessage.DeleteBelow;
import akkord.protocol.retention.BudgetMessage.StoredPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Selects what to delete from a topic that exceeds its budget: whole files, oldest first across all partitions, and
 * never more than the excess.
 */
final class OldestFirst {

    private OldestFirst() {}

    private static final class Rest {
        private final StoredPartition partition;
        private final Deque<StoredFile> files;
        private long deletedBelow = -1;

        private Rest(StoredPartition partition) {
            this.partition = partition;
            this.files = new ArrayDeque<>(partition.oldest());
        }

        private long latestMillis() {
            return files.getFirst().latestMillis();
        }
    }

    /** The deletions, in the order of {@code partitions}; empty if the topic is within its budget. */
    static List<DeleteBelow> of(Collection<StoredPartition> partitions, long budgetBytes) {
        long excess = partitions.stream().mapToLong(StoredPartition::bytes).sum() - budgetBytes;
        List<Rest> all = partitions.stream().map(Rest::new).toList();
        PriorityQueue<Rest> oldest = new PriorityQueue<>(
                Comparator.comparingLong(Rest::latestMillis).thenComparingInt(rest -> rest.partition.partition()));
        for (Rest rest : all) if (!rest.files.isEmpty()) oldest.add(rest);
        while (!oldest.isEmpty()) {
            Rest next = oldest.remove();
            StoredFile file = next.files.removeFirst();
            if (file.bytes() > excess) break;
            excess -= file.bytes();
            next.deletedBelow = file.endOffset();
            if (!next.files.isEmpty()) oldest.add(next);
            // this partition's next, unlisted file may be the oldest of all; leave it to the next round
            else if (next.partition.hasMore()) break;
        }
        List<DeleteBelow> deletions = new ArrayList<>();
        for (Rest rest : all)
            if (rest.deletedBelow >= 0) deletions.add(new DeleteBelow(rest.partition.partition(), rest.deletedBelow));
        return deletions;
    }
}
