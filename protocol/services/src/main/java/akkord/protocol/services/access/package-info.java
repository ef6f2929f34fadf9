/**
 * Logins, and the guard that checks a client's rights and quotas around every method of the services. Also how this node calls the
 * gRPC ports of the others. Knows the services only by their generated interfaces; the rights that each method needs are in
 * {@code rights}.
 */
@NullMarked
package akkord.protocol.services.access;

import org.jspecify.annotations.NullMarked;
