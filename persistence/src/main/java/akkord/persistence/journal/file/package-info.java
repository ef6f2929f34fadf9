/**
 * Ratis' files in the journal's folder, as a start finds them: a torn end of the log is healed, the voters are read from the log, and
 * the newest whole snapshot is chosen. Knows the formats of Ratis and the journal's state; not the running server.
 */
@NullMarked
package akkord.persistence.journal.file;

import org.jspecify.annotations.NullMarked;
