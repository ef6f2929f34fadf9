/**
 * Transaction requests, and producer ids for all producers. Transactional records are handled in {@code produce},
 * transactional offset commits in {@code group}. {@link TransactionRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.transaction;

import org.jspecify.annotations.NullMarked;
