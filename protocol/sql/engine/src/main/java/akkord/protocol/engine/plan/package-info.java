/**
 * Turns a statement into one that DuckDB can run: admits only reading, replaces each table by a scan, and narrows the scans to
 * the ranges that the statement needs.
 */
@NullMarked
package akkord.protocol.engine.plan;

import org.jspecify.annotations.NullMarked;
