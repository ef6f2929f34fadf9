/**
 * The client side of the Kafka door: followers fetch from their leaders' Kafka ports. A node has one event loop, one
 * connection for each leader node, and one incremental fetch session for each connection. Responses are read into
 * pooled direct memory and appended to the logs from there. Depends on Netty, the generated messages, the followers'
 * actors and the metadata image.
 */
@NullMarked
package akkord.protocol.door.kafka.replica;

import org.jspecify.annotations.NullMarked;
