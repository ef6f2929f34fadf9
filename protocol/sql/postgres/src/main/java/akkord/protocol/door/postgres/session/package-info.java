/**
 * A logged-in connection: its settings, transaction status, prepared statements, portals and cursors. Runs on the connection's
 * event loop.
 */
@NullMarked
package akkord.protocol.door.postgres.session;

import org.jspecify.annotations.NullMarked;
