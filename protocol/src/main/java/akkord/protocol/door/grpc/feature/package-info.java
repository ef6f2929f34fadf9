/** The cluster's feature level over gRPC. Knows the metadata and the way to the controller. */
@NullMarked
package akkord.protocol.door.grpc.feature;

import org.jspecify.annotations.NullMarked;
