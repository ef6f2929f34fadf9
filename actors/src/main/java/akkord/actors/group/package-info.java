/**
 * Consumer groups as actors. {@link akkord.actors.group.GroupCoordinator} is the event-sourced shell around {@code
 * core}, one for each group: it persists the core's events and then replies; queued commits share a write. {@link
 * akkord.actors.group.GroupDirectory} lists the groups, because sharding cannot list passivated entities. Depends on
 * the protocol, but not on the doors or on the placement of actors.
 */
@NullMarked
package akkord.actors.group;

import org.jspecify.annotations.NullMarked;
