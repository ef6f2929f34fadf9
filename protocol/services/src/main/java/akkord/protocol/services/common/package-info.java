/** Code shared by the gRPC services: statuses, leader lookup and topic settings. Depends on none of the services. */
@NullMarked
package akkord.protocol.services.common;

import org.jspecify.annotations.NullMarked;
