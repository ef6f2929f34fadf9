/** Converts between AMQP messages and the queues' messages, and evaluates JMS selectors. May use {@code codec}. */
@NullMarked
package akkord.protocol.door.amqp.v10.message;

import org.jspecify.annotations.NullMarked;
