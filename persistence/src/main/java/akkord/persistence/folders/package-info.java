/**
 * The logs of a node that has several folders, each on its own disk.
 *
 * <p>{@link akkord.persistence.folders.NodeLogs} finds the folder of each log, chooses one for a new log ({@link
 * akkord.persistence.folders.Placement}), and survives the failure of a folder. {@link
 * akkord.persistence.folders.PlacedLog} is an open log that can move between folders. {@link
 * akkord.persistence.folders.Places} records, in the node's own folder, which folder holds the valid copy of a log.
 *
 * <p>May know: the segment log. May not know: actors, the node that owns the folders, other replicas.
 */
@NullMarked
package akkord.persistence.folders;

import org.jspecify.annotations.NullMarked;
