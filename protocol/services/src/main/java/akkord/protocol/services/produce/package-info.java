/**
 * The write path of all doors but Kafka's: records become batches, which go to the partitions of this node or on to their leaders. It
 * also has the gRPC services {@code Producer}, {@code Batches} and {@code Peers}. It uses {@code topic} to create topics at their first use,
 * {@code payload} to check schemas, and {@code transaction}.
 */
@NullMarked
package akkord.protocol.services.produce;

import org.jspecify.annotations.NullMarked;
