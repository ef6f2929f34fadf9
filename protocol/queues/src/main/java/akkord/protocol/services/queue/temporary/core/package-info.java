/**
 * The rules of one temporary queue, without Akka, I/O, clock or locks. Uses {@code queue}.
 */
@NullMarked
package akkord.protocol.services.queue.temporary.core;

import org.jspecify.annotations.NullMarked;
