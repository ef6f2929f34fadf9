/**
 * Translates PostgreSQL's dialect to DuckDB's, in the tokens and in the syntax tree. Knows no topic.
 */
@NullMarked
package akkord.protocol.engine.dialect;

import org.jspecify.annotations.NullMarked;
