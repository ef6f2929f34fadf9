/**
 * Membership of the Akka cluster: joining or forming it, and logging the nodes that leave or become unreachable.
 * Depends on Akka Cluster, not on the controller's view of nodes.
 */
@NullMarked
package akkord.sharding.membership;

import org.jspecify.annotations.NullMarked;
