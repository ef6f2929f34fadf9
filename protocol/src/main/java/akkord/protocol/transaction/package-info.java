/**
 * The messages of a transactional id's coordinator, and the markers that it sends to partitions and groups. They cross
 * nodes, since a coordinator runs wherever its shard does; {@link akkord.protocol.transaction.TransactionAccess} hides
 * its location.
 */
@NullMarked
package akkord.protocol.transaction;

import org.jspecify.annotations.NullMarked;
