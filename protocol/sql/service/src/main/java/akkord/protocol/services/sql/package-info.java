/**
 * The gRPC service Sql. It runs each statement in an engine process, and answers that process's requests for topics and
 * records through the guarded services of the statement's caller. Knows no door, and never loads DuckDB.
 */
@NullMarked
package akkord.protocol.services.sql;

import org.jspecify.annotations.NullMarked;
