/** Runs the actor that stores exchanges and bindings on the controller's node, and sends it the requests of this node. */
@NullMarked
package akkord.sharding.exchange;

import org.jspecify.annotations.NullMarked;
