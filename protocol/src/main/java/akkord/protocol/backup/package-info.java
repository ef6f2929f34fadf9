/** What a node holds back while a backup is taken. Knows nothing of doors or logs. */
@NullMarked
package akkord.protocol.backup;

import org.jspecify.annotations.NullMarked;
