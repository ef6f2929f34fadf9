/**
 * Records of producers, and which producers a partition knows. Their ids are given by {@code transaction}.
 * {@link ProduceRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.produce;

import org.jspecify.annotations.NullMarked;
