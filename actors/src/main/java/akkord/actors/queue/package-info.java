/**
 * The keeper of a durable queue: the event-sourced actor around {@code core}. May use {@code gather} and the protocol.
 */
@NullMarked
package akkord.actors.queue;

import org.jspecify.annotations.NullMarked;
