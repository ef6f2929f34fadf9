/**
 * Transactions over gRPC. The client carries its transaction's state from call to call ({@link
 * akkord.protocol.services.transaction.TransactionPosition}), so any node can take the next call. The transaction
 * coordinators decide what is open and how it ends, as for Kafka's clients.
 */
@NullMarked
package akkord.protocol.services.transaction;

import org.jspecify.annotations.NullMarked;
