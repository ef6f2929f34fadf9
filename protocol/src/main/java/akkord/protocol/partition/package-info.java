/**
 * The interface of a partition replica: the commands of its actor, and the view that any thread can read without a
 * message.
 */
@NullMarked
package akkord.protocol.partition;

import org.jspecify.annotations.NullMarked;
