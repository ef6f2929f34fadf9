/** The destinations of RabbitMQ's dialect, the mapping of headers, and sending to queues and topics. May use {@code frame}. */
@NullMarked
package akkord.protocol.door.stomp.destination;

import org.jspecify.annotations.NullMarked;
