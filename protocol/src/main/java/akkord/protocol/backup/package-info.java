/** The holds that delay a node's transaction ends and compaction during a backup. Knows nothing of doors or logs. */
@NullMarked
package akkord.protocol.backup;

import org.jspecify.annotations.NullMarked;
