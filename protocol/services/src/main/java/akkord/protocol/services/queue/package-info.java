/**
 * The API by which doors use work queues, durable and temporary alike. It has no implementation, and uses no other package of the
 * services.
 */
@NullMarked
package akkord.protocol.services.queue;

import org.jspecify.annotations.NullMarked;
