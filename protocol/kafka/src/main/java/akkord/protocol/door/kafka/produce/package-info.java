/**
 * Produce and DescribeProducers. Producer ids are assigned in {@code transaction}. {@link ProduceRequests} has the rows
 * of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.produce;

import org.jspecify.annotations.NullMarked;
