/**
 * An append between the mailbox and the log ({@link akkord.actors.partition.append.PendingAppend}), and the three bounded queues in
 * which it may wait: to be prepared, for its producer to join a transaction, and to be written with others.
 *
 * <p>May know: the partition's core, the rules of producers, the protocol. May not know: the actor, the log.
 */
@NullMarked
package akkord.actors.partition.append;

import org.jspecify.annotations.NullMarked;
