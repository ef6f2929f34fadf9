/** A node as a client of other nodes' Kafka ports: a connection, whatever is asked over it. Knows Netty and the codec. */
@NullMarked
package akkord.protocol.door.kafka.peer;

import org.jspecify.annotations.NullMarked;
