/**
 * Short calls between nodes, as bytes (decision 120). The services make and answer them, and the Kafka door carries them. Uses only the
 * metadata's types.
 */
@NullMarked
package akkord.protocol.call;

import org.jspecify.annotations.NullMarked;
