/**
 * Work queues: their names, options and headers. May use {@code domain}, {@code codec},
 * {@code config}, {@code offsets} and {@code metadata}.
 */
@NullMarked
package akkord.protocol.queue;

import org.jspecify.annotations.NullMarked;
