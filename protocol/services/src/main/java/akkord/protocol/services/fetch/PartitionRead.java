package akkord.protocol.services.fetch;

import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The result of one read of one partition.
 *
 * @param next the position after this result is sent
 * @param again the position to read again if it is not sent, so that its records are found again
 * @param records null if there is nothing to report
 * @param bytes the log bytes read; 0 if they held no record
 * @param isFull whether more was available than fit the response
 * @param waitOn where to wait for more records; null after a refusal
 * @param refusal why the partition cannot be read
 */
record PartitionRead(
        FetchPosition next,
        FetchPosition again,
        @Nullable PartitionRecords records,
        int bytes,
        boolean isFull,
        @Nullable WaitOn waitOn,
        @Nullable Refusal refusal) {

    /**
     * @param seen the partition's view from before the read, so that a wait misses no later append
     * @param remoteRead completes when the records have arrived from the object store; null unless they were missing
     */
    record WaitOn(
            LocalPartition partition,
            PartitionView seen,
            @Nullable CompletionStage<?> remoteRead) {}
}
