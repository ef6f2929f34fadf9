/**
 * Hosts transaction coordinators as sharded entities on the nodes that have the journal, sends them requests from any
 * node, and routes their markers to partition leaders and groups. Depends on Akka Cluster Sharding, not on the
 * coordinators' logic.
 */
@NullMarked
package akkord.sharding.transaction;

import org.jspecify.annotations.NullMarked;
