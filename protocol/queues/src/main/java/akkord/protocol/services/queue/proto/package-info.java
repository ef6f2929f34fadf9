/**
 * Converts between the types of the queue API and those of {@code queues.proto}. Uses {@code queue}.
 */
@NullMarked
package akkord.protocol.services.queue.proto;

import org.jspecify.annotations.NullMarked;
