/**
 * The messages between a durable queue's keeper, its consumers and its partition's leader. May use {@code queue}, {@code offsets} and
 * {@code domain}.
 */
@NullMarked
package akkord.protocol.queue.keeper;

import org.jspecify.annotations.NullMarked;
