/** The gRPC service {@code Balance}. Depends on the metadata, the controller and the balancer. */
@NullMarked
package akkord.protocol.services.balance;

import org.jspecify.annotations.NullMarked;
