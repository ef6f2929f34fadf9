/**
 * The fetches of other nodes, whose replicas follow the ones here.
 * {@link ReplicaFetchHandler} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.follower;

import org.jspecify.annotations.NullMarked;
