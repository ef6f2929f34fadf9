/**
 * What the gRPC services share: statuses, the partitions that this node leads, the settings of topics. Knows none of
 * the services.
 */
@NullMarked
package akkord.protocol.door.grpc.service;

import org.jspecify.annotations.NullMarked;
