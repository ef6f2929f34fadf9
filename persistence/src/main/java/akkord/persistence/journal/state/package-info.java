/**
 * What the journal holds, and its rules: contiguous sequence numbers, repeats, deletes
 * ({@link akkord.persistence.journal.state.JournalState}). With it the stored forms: operations in the entries of Raft's log, and the
 * whole state in a file. Knows neither Akka nor Ratis.
 */
@NullMarked
package akkord.persistence.journal.state;

import org.jspecify.annotations.NullMarked;
