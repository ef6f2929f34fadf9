/**
 * Runs the balancer where the controller runs, and measures on every node what its replicas cost. Knows messages, metadata and the
 * partitions of this node; what moves is decided in {@code akkord.actors.balance}.
 */
@NullMarked
package akkord.sharding.balance;

import org.jspecify.annotations.NullMarked;
