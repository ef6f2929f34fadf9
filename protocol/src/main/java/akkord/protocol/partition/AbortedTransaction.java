package akkord.protocol.partition;

/**
 * An aborted transaction. Readers of committed records skip its producer's batches in this range.
 *
 * @param firstOffset the offset of its first record in this partition
 * @param lastOffset the offset of its marker
 */
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset) {}
