/**
 * PostgreSQL's protocol, version 3.0, on the SQL port: connections, TLS, logins and cancel requests. Runs statements through
 * the client's guarded Sql service, and knows no other door.
 */
@NullMarked
package akkord.protocol.door.postgres;

import org.jspecify.annotations.NullMarked;
