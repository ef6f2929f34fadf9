/** AMQP 0-9-1: the handshake, heartbeats, flow control and end of a connection. Uses its subpackages, {@code net} and the API for doors. */
@NullMarked
package akkord.protocol.door.amqp.v091;

import org.jspecify.annotations.NullMarked;
