package akkord.persistence.log.checkpoint;

/**
 * How far a log is known to be durable.
 *
 * @param logStartOffset the first offset kept
 * @param offset all records below it were forced to disk
 * @param segmentBase the base offset of the segment that holds {@code offset} or ends there
 * @param position the byte position of {@code offset} in that segment, or {@code FullTruncation.BEGUN}
 */
public record RecoveryPoint(long logStartOffset, long offset, long segmentBase, int position) {

    static final RecoveryPoint NOTHING_FORCED = new RecoveryPoint(0, 0, 0, 0);

    public RecoveryPoint withStart(long newLogStartOffset) {
        return new RecoveryPoint(newLogStartOffset, offset, segmentBase, position);
    }
}
