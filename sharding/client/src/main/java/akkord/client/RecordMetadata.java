package akkord.client;

import java.time.Instant;

/**
 * Where a record was written.
 *
 * @param offset -1 in the rare case that a new leader has the record but no longer knows its offset
 */
public record RecordMetadata(String topic, int partition, long offset, Instant timestamp) {}
