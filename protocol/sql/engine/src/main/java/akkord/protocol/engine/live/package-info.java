/**
 * Live queries: reads a topic in small batches, keeps what open windows need, and runs the user's query when windows close.
 * Its whole state can be rebuilt from a checkpoint by reading the topic again.
 */
@NullMarked
package akkord.protocol.engine.live;

import org.jspecify.annotations.NullMarked;
