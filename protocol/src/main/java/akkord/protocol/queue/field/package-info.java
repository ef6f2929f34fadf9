/**
 * The typed values of AMQP and JMS, their form in record headers, and the arguments of queues. The AMQP door, routing and dead letters convert
 * messages through {@code MessageFields}, so that properties and headers keep their types. May use {@code queue}.
 */
@NullMarked
package akkord.protocol.queue.field;

import org.jspecify.annotations.NullMarked;
