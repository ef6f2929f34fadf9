package akkord.persistence.journal.state;

/** Selects snapshots of an id; all bounds are inclusive. */
public record SnapshotRange(long minSequenceNr, long maxSequenceNr, long minTimestampMillis, long maxTimestampMillis) {

    boolean holds(long sequenceNr, long timestampMillis) {
        return sequenceNr >= minSequenceNr
                && sequenceNr <= maxSequenceNr
                && timestampMillis >= minTimestampMillis
                && timestampMillis <= maxTimestampMillis;
    }
}
