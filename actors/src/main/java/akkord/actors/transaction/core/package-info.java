/**
 * The rules of one transactional id: producer epochs and fencing, the participants of a transaction, its commit or
 * abort, and timeouts. These are plain classes that take a request and the time, and return effects to run in order.
 * They use no Akka, files, threads or clocks.
 *
 * <p>{@link akkord.actors.transaction.core.TransactionCore} is the entry point. Persistent state changes only through
 * {@link akkord.actors.transaction.core.TransactionEvent}s, which are applied at once and must be persisted before any
 * reply or marker is sent. A core whose event could not be persisted must be discarded.
 */
@NullMarked
package akkord.actors.transaction.core;

import org.jspecify.annotations.NullMarked;
