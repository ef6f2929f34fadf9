/** The cluster's feature level over gRPC. Knows the metadata and the way to the controller. */
@NullMarked
package akkord.protocol.services.feature;

import org.jspecify.annotations.NullMarked;
