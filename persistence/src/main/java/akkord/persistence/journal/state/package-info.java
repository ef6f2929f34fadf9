/**
 * The journal's state and its rules: contiguous sequence numbers, duplicates, deletes ({@link
 * akkord.persistence.journal.state.JournalState}). Also the stored formats: operations in Raft entries, and the whole
 * state in a file. Knows neither Akka nor Ratis.
 */
@NullMarked
package akkord.persistence.journal.state;

import org.jspecify.annotations.NullMarked;
