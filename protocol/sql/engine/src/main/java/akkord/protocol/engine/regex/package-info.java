/** PostgreSQL's regular expressions: their syntax, and the rules that choose a match and its groups. Knows nothing of SQL or DuckDB. */
@NullMarked
package akkord.protocol.engine.regex;

import org.jspecify.annotations.NullMarked;
