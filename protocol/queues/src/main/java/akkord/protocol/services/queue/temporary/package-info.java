/**
 * Temporary queues, which live in one node's memory and are reachable from every node (decision 37).
 *
 * <p>{@code TemporaryQueues} runs everything on one sequential executor. {@code QueueHost} holds this node's queues and answers
 * requests. {@code QueueRoutes} finds the node that holds a name, and a {@code HostLink} carries requests to it: directly to this node,
 * and through a {@code FrameStream} to another. Uses {@code queue}, {@code access} and {@code common}.
 */
@NullMarked
package akkord.protocol.services.queue.temporary;

import org.jspecify.annotations.NullMarked;
