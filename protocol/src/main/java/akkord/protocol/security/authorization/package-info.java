/** A node's authorizer: its settings and the ACLs of its metadata image put together, and the audit lines. Knows no door. */
@NullMarked
package akkord.protocol.security.authorization;

import org.jspecify.annotations.NullMarked;
