/**
 * Transactions over gRPC. What a client has to know of its transaction it carries from call to call ({@link
 * akkord.protocol.services.transaction.TransactionPosition}), so that any node takes the next one; what is open, and how it
 * ends, the coordinators of transactional ids decide, as for Kafka's clients.
 */
@NullMarked
package akkord.protocol.services.transaction;

import org.jspecify.annotations.NullMarked;
