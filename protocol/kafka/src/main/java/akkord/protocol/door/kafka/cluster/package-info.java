/** Requests about the cluster, its nodes and its disks. {@link ClusterRequests} has the rows of the request table. */
@NullMarked
package akkord.protocol.door.kafka.cluster;

import org.jspecify.annotations.NullMarked;
