/**
 * Searches a partition's log by record content: the criteria ({@link akkord.protocol.search.Conditions}) and the scan
 * ({@link akkord.protocol.search.PartitionSearch}). Knows the log through its reader, and no door.
 */
@NullMarked
package akkord.protocol.search;

import org.jspecify.annotations.NullMarked;
