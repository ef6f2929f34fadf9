package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/**
 * The limits of a fetch, over all its partitions.
 *
 * @param waitMillisMax how long it may wait for {@code bytesMin}
 * @param bytesMax for all records; a single larger batch is still returned
 * @param isolation 1 for read_committed: only below the last stable offset
 */
public record FetchTerms(long waitMillisMax, long bytesMin, long bytesMax, byte isolation) {

    private static final byte READ_COMMITTED = 1;

    /** @param nodeBytesMax the node's own limit for one answer */
    public static FetchTerms of(FetchRequestData request, int nodeBytesMax) {
        return of(request.maxWaitMs(), request.minBytes(), request.maxBytes(), nodeBytesMax, request.isolationLevel());
    }

    /** Clamps the client's values: none is negative, and the minimum bytes do not exceed the maximum. */
    public static FetchTerms of(int waitMillisMax, int bytesMin, int bytesMax, int nodeBytesMax, byte isolation) {
        long most = Math.min(Math.max(0, bytesMax), nodeBytesMax);
        return new FetchTerms(Math.max(0, waitMillisMax), Math.min(Math.max(0, bytesMin), most), most, isolation);
    }

    /** Whether the isolation level is read_committed. */
    public boolean isCommitted() {
        return isolation == READ_COMMITTED;
    }

    /** The first offset that a reader on these terms may not see. */
    public long readableEnd(PartitionView view) {
        return isCommitted() ? view.lastStableOffset() : view.highWatermark();
    }

    /** Registers {@code fetch} to wait for records that are visible at this isolation level. */
    public void await(PendingFetch fetch, Leaders.Found.Leader leader) {
        if (isCommitted()) fetch.awaitCommitted(leader.partition(), leader.view());
        else fetch.awaitRecords(leader.partition(), leader.view());
    }

    /** How many bytes of one partition still fit, after {@code bytes} of others. */
    public int roomFor(FetchPartition wanted, long bytes) {
        long room = Math.max(0, bytesMax - bytes);
        return (int) Math.min(room, Math.max(0, wanted.partitionMaxBytes()));
    }
}
