/**
 * What the gRPC services share: statuses, the partitions that this node leads, the settings of topics. Knows none of
 * the services.
 */
@NullMarked
package akkord.protocol.services.common;

import org.jspecify.annotations.NullMarked;
