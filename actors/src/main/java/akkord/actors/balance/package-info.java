/**
 * Decides which replicas and leaders move where, and when; without Akka, I/O or clock. {@code Planner} derives moves
 * from one {@code Survey} of the cluster. {@code Balancer} keeps the history that the image lacks, and starts a few
 * moves at a time. Knows metadata and messages. The controller decides whether a move is safe and when it ends.
 */
@NullMarked
package akkord.actors.balance;

import org.jspecify.annotations.NullMarked;
