/** Sends requests to actors from non-actor code, and messages to actors that have the same name on every node. Hosts the actors that run beside the controller. */
@NullMarked
package akkord.sharding.ask;

import org.jspecify.annotations.NullMarked;
