package akkord.persistence.journal.state;

/**
 * The result of one operation.
 *
 * @param accepted false if a write did not begin right after the highest sequence number
 * @param highestSequenceNr the persistence id's highest sequence number after the operation
 */
public record Outcome(boolean accepted, long highestSequenceNr) {}
