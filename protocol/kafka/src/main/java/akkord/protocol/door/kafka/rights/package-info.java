/**
 * What each kind of request needs ({@link akkord.protocol.door.kafka.rights.RequestRights}), checked before its handler runs. A guard
 * refuses a request whole, or takes the forbidden parts out of it and adds their refusals to the handler's answer; and it takes out of
 * the answer what the caller may not see. Knows the wire's messages, and no handler. Not used on a node without an authorizer.
 */
@NullMarked
package akkord.protocol.door.kafka.rights;

import org.jspecify.annotations.NullMarked;
