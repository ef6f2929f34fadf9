/**
 * The gRPC service {@code Balance}. Knows the metadata, the controller and the way to the balancer.
 */
@NullMarked
package akkord.protocol.services.balance;

import org.jspecify.annotations.NullMarked;
