/**
 * The Kafka door: binds the port, with the connections of {@code connection} and the rows that each subject's package
 * brings to the {@code RequestTable}; {@code handler} is what those share. What it needs of the node comes as a {@code
 * KafkaDoorContext}, of which each subject sees its part. Its other end, which fetches from other nodes' ports for this
 * node's followers, is {@code replica}.
 */
@NullMarked
package akkord.protocol.door.kafka;

import org.jspecify.annotations.NullMarked;
