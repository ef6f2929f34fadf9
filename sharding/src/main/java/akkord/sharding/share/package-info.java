/**
 * Hosts the keepers of share-partitions as sharded entities on the nodes that have the journal, and sends them requests
 * from any node. Depends on Akka Cluster Sharding, not on the keepers' logic.
 */
@NullMarked
package akkord.sharding.share;

import org.jspecify.annotations.NullMarked;
