/**
 * Topics as rows: finds a topic's columns, reads its records from the node, and counts the values that do not fit.
 */
@NullMarked
package akkord.protocol.engine.topic;

import org.jspecify.annotations.NullMarked;
