/** Addresses, and the queues and bindings behind them, including JMS subscriptions. May use {@code codec} and {@code message}. */
@NullMarked
package akkord.protocol.door.amqp.v10.address;

import org.jspecify.annotations.NullMarked;
