package akkord.protocol.services.fetch;

import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;

/** A reader's isolation level. */
enum Isolation {
    /** Hides open and aborted transactions. */
    COMMITTED,
    UNCOMMITTED;

    /** The first offset that cannot be read yet. */
    long end(PartitionView view) {
        return this == COMMITTED ? view.lastStableOffset() : view.highWatermark();
    }

    /** Registers {@code fetch} to wait for readable records beyond {@code seen}. */
    void await(PendingFetch fetch, LocalPartition partition, PartitionView seen) {
        if (this == COMMITTED) fetch.awaitCommitted(partition, seen);
        else fetch.awaitRecords(partition, seen);
    }
}
