/** Serves the fetches of followers on other nodes. {@link ReplicaFetchHandler} has the row of the request table. */
@NullMarked
package akkord.protocol.door.kafka.follower;

import org.jspecify.annotations.NullMarked;
