package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import java.util.concurrent.CompletionStage;

/**
 * Idempotent writes whose producer id and sequence number the caller keeps, so that another node can repeat a write without making a
 * duplicate. A partition remembers a producer for {@code producer.id.expiration.ms}. Checks no rights. Any thread.
 */
public interface SequencedWrites {

    CompletionStage<Long> newProducerId();

    /**
     * Appends the record with {@code acks=all}, unless the partition has these numbers already, and retries across leader changes.
     *
     * @param sequence 0 for the producer's first record in the partition; use the next only when this one is written
     * @return the offset, or -1 if the record was written long before and its offset is unknown
     */
    CompletionStage<Long> append(TopicPartition partition, LogRecord record, long producerId, int sequence);
}
