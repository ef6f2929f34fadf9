/** The client side of connections to other nodes' Kafka ports, for any request kind and for short calls. Depends on Netty and the codec. */
@NullMarked
package akkord.protocol.door.kafka.peer;

import org.jspecify.annotations.NullMarked;
