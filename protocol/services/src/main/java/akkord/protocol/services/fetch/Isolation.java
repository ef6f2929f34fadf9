package akkord.protocol.services.fetch;

import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;

/** What a reader sees of transactions. */
enum Isolation {
    /** Nothing of those that are open or were aborted. */
    COMMITTED,
    UNCOMMITTED;

    /** The first offset that cannot be read yet. */
    long end(PartitionView view) {
        return this == COMMITTED ? view.lastStableOffset() : view.highWatermark();
    }

    /** Has {@code fetch} offered what can be read beyond {@code seen}. */
    void await(PendingFetch fetch, LocalPartition partition, PartitionView seen) {
        if (this == COMMITTED) fetch.awaitCommitted(partition, seen);
        else fetch.awaitRecords(partition, seen);
    }
}
