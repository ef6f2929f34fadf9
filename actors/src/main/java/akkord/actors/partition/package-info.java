/**
 * One replica of one partition as an actor: the shell around {@code core}. It owns the replica's segment log
 * (nobody else writes to it), collects the appends that wait in its mailbox into one gathered write, answers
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
 * One class a phase, with the way into it. They share a {@code Replica}: the core, and what runs its effects. Beside it
 * stand {@code CurrentLog} (the log, opened and closed), {@code PublishedView} (what the node sees),
 * {@code WaitingReaders} (fetches that found nothing) and {@code UnwrittenAppends}. While it serves, {@code AppendIntake}
 * and {@code AppendWriter} bring producers' records into the log, {@code PartitionTransactions} begins and ends transactions
 * there, {@code Follower} takes over a leader's records, {@code LogUpkeep} removes old ones, and {@code SelfRepair} has a damaged log
 * copied anew. What is left in the
 * mailbox of an actor that died is answered by {@code StrayCommands}.
 *
 * <p>What knows neither {@code Replica} nor the actor's own messages lies in packages below this one: {@code storage}, {@code append},
 * {@code fetch} and {@code replication}. Whatever steps the core is here, so that no other package can.
 *
 * <p>Everything runs on {@link akkord.actors.partition.Partition#DISPATCHER}, because files block. It knows the log and the
 * protocol; it does not know doors, the controller, or where it was started.
 */
@NullMarked
package akkord.actors.partition;

import org.jspecify.annotations.NullMarked;
