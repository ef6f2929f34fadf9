/**
 * Transactions: who writes in one, what is part of it and how it ends; also the ids of producers without one. What is written in a
 * transaction comes by {@code produce}, offsets that are committed with it by {@code group}.
 * {@link TransactionRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.transaction;

import org.jspecify.annotations.NullMarked;
