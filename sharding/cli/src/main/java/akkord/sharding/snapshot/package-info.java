/** Snapshots: backups that a node keeps up to date, of its own cluster in the object store, or of a mirrored site on its disk. They lack
 * the records of tiered or mirrored topics. Uses {@code akkord.sharding.backup}, and knows nothing of a node's inside. */
@NullMarked
package akkord.sharding.snapshot;

import org.jspecify.annotations.NullMarked;
