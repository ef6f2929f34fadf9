/**
 * Checks Ratis' files in the journal's folder at startup: repairs a torn end of the log, reads the voters from the log,
 * and chooses the newest intact snapshot. Knows Ratis' file formats and the journal's state, but not the running
 * server.
 */
@NullMarked
package akkord.persistence.journal.file;

import org.jspecify.annotations.NullMarked;
