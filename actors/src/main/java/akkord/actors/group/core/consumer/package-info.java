/**
 * The model of a consumer-protocol group (KIP-848): members, current and target assignments, assignors, subscriptions
 * by name and regex, and the reconciliation step, which never gives a member a partition that another still reads.
 * Plain values and functions; {@link akkord.actors.group.core} handles the requests, events and replies.
 */
@NullMarked
package akkord.actors.group.core.consumer;

import org.jspecify.annotations.NullMarked;
