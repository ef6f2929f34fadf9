/** The gRPC service {@code QueueAdmin}. Uses {@code queue} and {@code common}. */
@NullMarked
package akkord.protocol.services.queue.admin;

import org.jspecify.annotations.NullMarked;
