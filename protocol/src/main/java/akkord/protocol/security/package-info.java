/**
 * The words of security that all doors share: who calls ({@link akkord.protocol.security.Caller}), what a caller may do
 * ({@link akkord.protocol.security.Rights}), and the users, ACLs and quotas that the controller keeps
 * ({@link akkord.protocol.security.SecurityImage}). Plain values; the metadata image holds them, so they know only the domain.
 */
@NullMarked
package akkord.protocol.security;

import org.jspecify.annotations.NullMarked;
