/**
 * Detects failed nodes faster than cluster membership does, from closed and refused connections, unanswered heartbeats,
 * and Akka's events. Suspicions go to the controller immediately, which moves leadership. A wrong suspicion is safe,
 * because epochs fence the old leader. Depends on Akka Cluster and Akka's TCP, not on the controller's logic.
 */
@NullMarked
package akkord.sharding.failover;

import org.jspecify.annotations.NullMarked;
