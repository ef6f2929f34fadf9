/** The gRPC service for users, ACLs and quotas. It translates; the controller decides what is valid. */
@NullMarked
package akkord.protocol.services.security;

import org.jspecify.annotations.NullMarked;
