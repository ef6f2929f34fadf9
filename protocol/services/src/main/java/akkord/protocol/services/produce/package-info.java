/**
 * The gRPC services {@code Producer}, {@code Batches} and {@code Peers}: records become batches, which go to the partitions of this node
 * or on to their leaders. Knows {@code topic}, for topics made on first use, and {@code transaction}, for the place of
 * a request in its transaction.
 */
@NullMarked
package akkord.protocol.services.produce;

import org.jspecify.annotations.NullMarked;
