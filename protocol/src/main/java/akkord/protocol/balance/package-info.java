/**
 * What is said about balance: its settings, the messages between the balancer and the nodes, what doors ask of it, and the rates
 * of replication throttles. Knows settings and metadata; the plans are made in {@code akkord.actors.balance}.
 */
@NullMarked
package akkord.protocol.balance;

import org.jspecify.annotations.NullMarked;
