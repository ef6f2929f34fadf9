/**
 * Checks a client's rights and quotas in front of any {@code Queues}. May use {@code access}.
 */
@NullMarked
package akkord.protocol.services.queue.guard;

import org.jspecify.annotations.NullMarked;
