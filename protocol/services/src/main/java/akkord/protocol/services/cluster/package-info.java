/**
 * The gRPC service {@code Cluster}: nodes, their settings, events and folders. Knows the metadata, the controller and the replicas of
 * this node.
 */
@NullMarked
package akkord.protocol.services.cluster;

import org.jspecify.annotations.NullMarked;
