/**
 * The engine process's connection to its node, and each statement's share of it. Knows no SQL.
 */
@NullMarked
package akkord.protocol.engine.link;

import org.jspecify.annotations.NullMarked;
