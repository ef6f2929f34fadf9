/**
 * One replica of one partition as an actor: the shell around {@code core}. It owns the replica's segment log
 * (only this actor writes to it), collects the appends that wait in its mailbox into one gathered write, answers
 * producers as durably as they asked for, wakes the fetches that wait, and publishes after every change an
 * immutable view that anyone may read without a message.
 *
 * <pre>
 *                 Assign                         Close
 *   Opening -----------------> Serving ------------------------> Closing --> stopped
 *      |                        |   ^                              ^
 *      | damaged, unreadable    |   | opened again (if damaged,    |
 *      '------------> Offline <-'---'  copied anew)                |
 *                        '-----------------------------------------'
 * </pre>
 *
 * Each phase is a class. Calls go only downwards through these layers:
 *
 * <ol>
 *   <li>The phases, which hand on a {@code ReplicaLifecycle}.
 *   <li>Their parts. {@code AppendIntake} and {@code AppendWriter} append producers' records, {@code PartitionTransactions} begins and
 *       ends transactions, {@code Follower} appends a leader's records, {@code LogUpkeep} removes old ones, and {@code SelfRepair}
 *       handles a damaged log.
 *   <li>{@code Replica}, which steps the core.
 *   <li>The targets of the core's effects: {@code CurrentLog}, {@code PublishedView}, {@code WaitingReaders}, {@code
 *       UnwrittenAppends}, {@code FollowerEffects} and {@code ControllerRequests}.
 * </ol>
 *
 * {@code StrayCommands} answers the messages that are left in the mailbox of a stopped actor.
 *
 * <p>Classes that know neither {@code Replica} nor the actor's own messages are in packages below this one: {@code storage}, {@code append},
 * {@code fetch} and {@code replication}. All code that steps the core is here, so that no other package can.
 *
 * <p>Everything runs on {@link akkord.actors.partition.Partition#DISPATCHER}, because files block. It knows the log and the
 * protocol; it does not know doors, the controller, or where it was started.
 */
@NullMarked
package akkord.actors.partition;

import org.jspecify.annotations.NullMarked;
