/**
 * The door for MQTT 3.1.1 and 5. {@code packet} has the wire format; {@code state} and {@code session} have the rules; {@code cluster}
 * connects them to the node's topics, {@code connection} to a socket, and {@code admin} to gRPC. This package wires them.
 */
@NullMarked
package akkord.protocol.door.mqtt;

import org.jspecify.annotations.NullMarked;
