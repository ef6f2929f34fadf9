/**
 * The balancer's settings, its messages with the nodes and the doors, and the replication throttles. Knows settings and
 * metadata; the plans are made in {@code akkord.actors.balance}.
 */
@NullMarked
package akkord.protocol.balance;

import org.jspecify.annotations.NullMarked;
