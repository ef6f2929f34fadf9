/**
 * The messages of PostgreSQL's protocol, and the binary forms of its types. Keeps no state of a connection.
 */
@NullMarked
package akkord.protocol.door.postgres.wire;

import org.jspecify.annotations.NullMarked;
