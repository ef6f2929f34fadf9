/**
 * Authorizes each request kind ({@link akkord.protocol.door.kafka.rights.RequestRights}) before its handler runs. A
 * guard refuses the whole request, or removes the denied parts and adds their errors to the handler's response. It also
 * removes from the response what the caller may not see. Depends on the wire messages, not on handlers. Unused on a
 * node without an authorizer.
 */
@NullMarked
package akkord.protocol.door.kafka.rights;

import org.jspecify.annotations.NullMarked;
