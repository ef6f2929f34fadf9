/**
 * DuckDB with its settings, the table function through which rows enter it, and the conversion of its results and errors.
 * Knows no topic.
 */
@NullMarked
package akkord.protocol.engine.duckdb;

import org.jspecify.annotations.NullMarked;
