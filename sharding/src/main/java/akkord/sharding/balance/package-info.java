/**
 * Runs the balancer on the controller's node, and measures the load of the replicas on every node. Depends on messages,
 * metadata and the local partitions; moves are planned in {@code akkord.actors.balance}.
 */
@NullMarked
package akkord.sharding.balance;

import org.jspecify.annotations.NullMarked;
