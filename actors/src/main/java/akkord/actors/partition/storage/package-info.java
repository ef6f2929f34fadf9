/**
 * A replica's log on disk, as its actor sees it: {@link akkord.actors.partition.storage.ReplicaLogs} opens a {@link
 * akkord.actors.partition.storage.ReplicaLog}, and {@link akkord.actors.partition.storage.SegmentLogs} does so in the
 * node's folders. Also the errors that clients get for storage failures, and the steps that background work runs on the
 * actor.
 *
 * <p>May know: the segment log, the protocol. May not know: the actor, its phases, its messages.
 */
@NullMarked
package akkord.actors.partition.storage;

import org.jspecify.annotations.NullMarked;
