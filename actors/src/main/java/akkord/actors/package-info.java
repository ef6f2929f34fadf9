/**
 * The node's actors. Each consists of a pure core (rules without Akka, I/O or a clock) and an actor shell that carries
 * out the core's decisions. For example, {@code partition} is one replica of one partition, and {@code controller}
 * keeps the cluster's topics and leaders. The actors depend on the log and the protocol; {@code sharding} starts them
 * and places them on nodes.
 */
@NullMarked
package akkord.actors;

import org.jspecify.annotations.NullMarked;
