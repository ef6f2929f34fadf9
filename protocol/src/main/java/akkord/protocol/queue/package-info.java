/**
 * Work queues: their names, options and headers, and the messages of a durable queue's keeper. May use {@code domain}, {@code codec},
 * {@code config} and {@code metadata}.
 */
@NullMarked
package akkord.protocol.queue;

import org.jspecify.annotations.NullMarked;
