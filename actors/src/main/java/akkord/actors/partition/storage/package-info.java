/**
 * A replica's log on disk, as its actor sees it: {@link akkord.actors.partition.storage.ReplicaLogs} opens a
 * {@link akkord.actors.partition.storage.ReplicaLog}, and {@link akkord.actors.partition.storage.SegmentLogs} does so in the node's
 * folders. Also what clients are told of a failing disk, and the turn that work in the background takes with a log.
 *
 * <p>May know: the segment log, the protocol. May not know: the actor, its phases, its messages.
 */
@NullMarked
package akkord.actors.partition.storage;

import org.jspecify.annotations.NullMarked;
