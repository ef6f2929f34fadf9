/**
 * The API by which doors use virtual hosts, exchanges and bindings, and publish through them. It has no implementation, and of the
 * services it uses only the API of the queues.
 */
@NullMarked
package akkord.protocol.services.exchange;

import org.jspecify.annotations.NullMarked;
