/**
 * SQL's tokens, types and error codes, which the SQL service, its engine process, the PostgreSQL door and the command line
 * share. Uses no other package.
 */
@NullMarked
package akkord.protocol.sql;

import org.jspecify.annotations.NullMarked;
