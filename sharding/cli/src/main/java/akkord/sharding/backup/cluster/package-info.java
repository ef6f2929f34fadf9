/** The calls of backups and restores to a running cluster: its nodes, a consistent cut, and batches. Knows nothing of files. */
@NullMarked
package akkord.sharding.backup.cluster;

import org.jspecify.annotations.NullMarked;
