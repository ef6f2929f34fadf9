/**
 * Places the keepers of durable queues on the nodes, and sends them requests.
 */
@NullMarked
package akkord.sharding.queue;

import org.jspecify.annotations.NullMarked;
