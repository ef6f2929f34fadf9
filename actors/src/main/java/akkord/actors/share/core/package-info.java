/**
 * The rules of one share-partition (KIP-932): acquisition, acknowledgement, release of records and the start offset.
 * These are plain classes that take a request and the time, and return effects to run in order. They use no Akka,
 * files, threads or clocks.
 *
 * <p>{@link akkord.actors.share.core.ShareCore} is the entry point. Persistent state (start offset, acknowledged and
 * archived offsets, delivery counts) changes only through {@link akkord.actors.share.core.ShareEvent}s, which are
 * applied at once and must be persisted before any reply is sent. A core whose event could not be persisted must be
 * discarded. Locks do not survive a crash: their records become available with the last persisted delivery count.
 */
@NullMarked
package akkord.actors.share.core;

import org.jspecify.annotations.NullMarked;
