/**
 * The node: starts all components in order, in parallel where possible, wires them together, and stops them in reverse
 * order. The only package of this module that depends on the log and the journal.
 */
@NullMarked
package akkord.sharding.node;

import org.jspecify.annotations.NullMarked;
