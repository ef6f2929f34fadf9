/**
 * The gRPC service {@code Topics}, and the making of topics on first use. Knows the metadata, the controller and the
 * views of partitions.
 */
@NullMarked
package akkord.protocol.services.topic;

import org.jspecify.annotations.NullMarked;
