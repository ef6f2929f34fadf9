/**
 * Transactional ids as actors. {@link akkord.actors.transaction.TransactionCoordinator} is the event-sourced shell
 * around {@code core}, one for each id: it persists the core's events, then replies and sends markers. {@link
 * akkord.actors.transaction.TransactionDirectory} lists the ids, and which of them may have an open transaction.
 * Depends on the protocol, but not on the doors or on the placement of actors.
 */
@NullMarked
package akkord.actors.transaction;

import org.jspecify.annotations.NullMarked;
