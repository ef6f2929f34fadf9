/** The rules by which changes of the topology are stored, reach the nodes' copies, and are confirmed. No Akka, I/O or clock. */
@NullMarked
package akkord.actors.exchange.core;

import org.jspecify.annotations.NullMarked;
