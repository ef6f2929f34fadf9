/**
 * The rules of a durable queue's consumer, on the node that has its connection. A pure core: no Akka, I/O or clock.
 */
@NullMarked
package akkord.protocol.queue.consumer;

import org.jspecify.annotations.NullMarked;
