/** Nodes with TLS, logins and rights, and what it takes to be their client: certificates, tokens, users. */
@NullMarked
package akkord.system.security;

import org.jspecify.annotations.NullMarked;
