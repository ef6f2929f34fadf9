/**
 * The replicated journal: stores Akka Persistence's events and snapshots in a state machine that Apache Ratis (Raft)
 * replicates. {@link akkord.persistence.journal.ReplicatedJournal} is the entry point, used by the plugins {@code
 * akkord.journal} and {@code akkord.snapshot-store}. The rules (contiguous sequence numbers, duplicates, deletes) are
 * in {@link akkord.persistence.journal.state.JournalState}, which knows neither Akka nor Ratis. {@code file} checks the
 * folder at startup; {@code rpc} and {@code peer} carry calls between nodes. The package does not interpret events.
 */
@org.jspecify.annotations.NullMarked
package akkord.persistence.journal;
