package akkord.actors.group.core;

/**
 * An offset that takes effect when its transaction commits, unless a later offset has taken effect first.
 *
 * @param epoch of the producer
 * @param transaction its {@link akkord.protocol.transaction.TransactionNumber}
 */
public record PendingOffset(long producerId, short epoch, int transaction, CommittedOffset offset) {}
