/**
 * Hosts group coordinators as sharded entities on the nodes that have the journal, and sends them requests from any
 * node. Depends on Akka Cluster Sharding, not on the coordinators' logic.
 */
@NullMarked
package akkord.sharding.group;

import org.jspecify.annotations.NullMarked;
