package akkord.protocol.services.fetch;

import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import org.jspecify.annotations.Nullable;

/**
 * What one look at one partition gave.
 *
 * @param next where to go on once this was answered
 * @param again where to look again if it is not: what was found is to be found then, too
 * @param records null when there is nothing to say
 * @param bytes of log that were read; 0 if there was no record in them
 * @param isFull more is there than the answer's size let in
 * @param waitOn what to ask to be told of more, null after a refusal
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

    /** The partition as it was before the look: nothing that comes after can be missed. */
    record WaitOn(LocalPartition partition, PartitionView seen) {}
}
