package akkord.protocol.transaction;

/**
 * The end of a transaction, as sent to each of its partitions and groups.
 *
 * @param epoch the producer's next epoch; writes with an earlier one are refused from then on
 * @param transaction its {@link TransactionNumber}; NONE forces the end of whichever transaction is open
 */
public record TransactionMarker(long producerId, short epoch, int transaction, boolean commits) {}
