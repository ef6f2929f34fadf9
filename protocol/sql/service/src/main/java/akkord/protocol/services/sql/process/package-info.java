/**
 * The node's side of the SQL engine processes: starts them, limits their memory and time, ends them, and carries the messages
 * of their statements. Knows no topic and no caller.
 */
@NullMarked
package akkord.protocol.services.sql.process;

import org.jspecify.annotations.NullMarked;
