/**
 * The rules of one group: membership, generations and assignments in the classic protocol; target assignments and
 * reconciliation in the consumer protocol (the classes named Consumer...); online migration between the two ({@code
 * Migration}, {@code ClassicMembers}); validation of commits ({@code CommitRules}, {@code TransactionalCommits}); and
 * offset expiry. These are plain classes that take a request and the time, and return effects to run in order. They use
 * no Akka, files, threads or clocks.
 *
 * <p>{@link akkord.actors.group.core.GroupCore} is the entry point. Persistent state (generations, assignments,
 * offsets) changes only through {@link akkord.actors.group.core.GroupEvent}s, which are applied at once and must be
 * persisted before any reply is sent. A core whose event could not be persisted must be discarded. Sessions and pending
 * requests are not persisted: members retry.
 */
@NullMarked
package akkord.actors.group.core;

import org.jspecify.annotations.NullMarked;
