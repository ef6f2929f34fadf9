/**
 * The security types that all doors share: the caller ({@link akkord.protocol.security.Caller}), its rights ({@link
 * akkord.protocol.security.Rights}), and the users, ACLs and quotas that the controller keeps ({@link
 * akkord.protocol.security.SecurityImage}). Plain values; the metadata image holds them, so they know only the domain.
 */
@NullMarked
package akkord.protocol.security;

import org.jspecify.annotations.NullMarked;
