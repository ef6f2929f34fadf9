/**
 * The rights, response filters and quotas of a gRPC method ({@code MethodRow}), and the rows of the core services. Other modules bring their
 * own rows. These are only functions of messages and rights; {@code access} applies them.
 */
@NullMarked
package akkord.protocol.services.rights;

import org.jspecify.annotations.NullMarked;
