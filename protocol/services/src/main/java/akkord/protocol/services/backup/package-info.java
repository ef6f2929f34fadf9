/** The node's side of backups: holds, the ends and batches of its logs, groups and settings. The order of the steps is the caller's. */
@NullMarked
package akkord.protocol.services.backup;

import org.jspecify.annotations.NullMarked;
