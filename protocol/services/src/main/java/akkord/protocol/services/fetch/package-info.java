/**
 * The gRPC service {@code Fetch}: reads the partitions that this node leads, waits for their records, and asks other
 * nodes for the rest. Consumers, queues, dead letters and HTTP read through it. Knows no other service.
 */
@NullMarked
package akkord.protocol.services.fetch;

import org.jspecify.annotations.NullMarked;
