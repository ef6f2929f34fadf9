/**
 * The rights, response filters and quotas of each gRPC method, in the table {@link
 * akkord.protocol.services.rights.MethodRights}. Only functions of messages and rights; {@code access} applies them.
 */
@NullMarked
package akkord.protocol.services.rights;

import org.jspecify.annotations.NullMarked;
