/**
 * The SQL engine's process, which a node starts at first use and can kill. Only this module loads DuckDB, and no class of the
 * node refers to it. It gets all data from its node, through standard input and output.
 */
@NullMarked
package akkord.protocol.engine;

import org.jspecify.annotations.NullMarked;
