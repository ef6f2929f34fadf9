/**
 * Which replicas and leaders move where, and when; without Akka, I/O or clock. {@code Planner} makes moves of one {@code Survey} of the
 * cluster; {@code Balancer} remembers what the image does not tell, and lets a few moves begin at a time. Knows metadata and messages.
 * Whether a move is safe, and when it ends, is the controller's to say.
 */
@NullMarked
package akkord.actors.balance;

import org.jspecify.annotations.NullMarked;
