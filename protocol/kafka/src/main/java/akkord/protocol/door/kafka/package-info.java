/**
 * The Kafka door. Binds the port, serves connections with {@code connection}, and dispatches requests through the
 * {@code RequestTable}, to which each subject's package adds rows; {@code handler} holds their shared code. The node is
 * reached through {@code KafkaDoorContext}, of which each subject sees its part. The client side, which fetches from
 * other nodes for this node's followers, is {@code replica}.
 */
@NullMarked
package akkord.protocol.door.kafka;

import org.jspecify.annotations.NullMarked;
