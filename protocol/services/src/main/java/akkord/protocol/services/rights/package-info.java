/**
 * What each gRPC method needs, what its answers may show, and which quota it counts against: the table is
 * {@link akkord.protocol.services.rights.MethodRights}. Functions of messages and rights only; {@code access} applies them.
 */
@NullMarked
package akkord.protocol.services.rights;

import org.jspecify.annotations.NullMarked;
