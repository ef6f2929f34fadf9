/**
 * The interface through which a node's followers fetch from their leaders: they give a position and receive batches.
 * Knows nothing of the transport.
 */
@NullMarked
package akkord.protocol.replica;

import org.jspecify.annotations.NullMarked;
