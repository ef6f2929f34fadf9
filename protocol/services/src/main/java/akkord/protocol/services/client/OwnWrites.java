package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FenceRequest;
import akkord.protocol.grpc.v1.FenceResponse;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.CopyId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntFunction;

/**
 * The node's own writes to topics that exist. They wait for all in-sync replicas, and are stored once across leader changes. Checks
 * schemas, but no rights. Any thread.
 */
public interface OwnWrites extends Appender.Store {

    /** Returns the topic's routing rule, for a caller that must know a record's partition before it writes. */
    ToIntFunction<LogRecord> router(TopicImage topic);

    /** Appends records that have the header of a {@link CopyId}, unless the topic has them. */
    CompletionStage<Long> appendCopies(TopicPartition partition, List<LogRecord> records);

    CompletionStage<Long> newProducerId();

    /** Asks the leader of the partitions for fencing tokens, once. They must all have the same leader. */
    CompletionStage<FenceResponse> fence(FenceRequest request);

    /**
     * Appends the record under numbers that the caller keeps, so that another node can repeat the write without making a duplicate.
     * A partition remembers a producer for {@code producer.id.expiration.ms}.
     *
     * @param sequence 0 for the producer's first record in the partition; use the next only when this one is written
     * @return the offset, or -1 if the record was written long before and its offset is unknown
     */
    CompletionStage<Long> append(
            TopicPartition partition, LogRecord record, long producerId, int sequence, Appender.Fence fence);
}
