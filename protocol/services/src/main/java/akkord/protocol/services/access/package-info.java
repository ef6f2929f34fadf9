/**
 * Who calls at the gRPC port, and the services as that caller may use them: credentials, the guard around every method, quotas.
 * Also how this node calls the ports of the others.
 * Knows the services by their generated interfaces only; what each method needs is in {@code rights}.
 */
@NullMarked
package akkord.protocol.services.access;

import org.jspecify.annotations.NullMarked;
