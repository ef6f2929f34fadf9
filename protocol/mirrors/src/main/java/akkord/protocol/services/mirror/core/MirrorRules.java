package akkord.protocol.services.mirror.core;

/** The single decisions of {@link PartitionMirror} that must not be wrong. The simulator overrides each to see that it notices. */
class MirrorRules {

    static final MirrorRules REAL = new MirrorRules();

    /** After any error another broker may lead the source, with another log. */
    boolean mustCompareAfterError() {
        return true;
    }

    boolean isTruncated(long sourceEnd, long localEnd) {
        return sourceEnd < localEnd;
    }

    /** A log that ends at 0 has copied nothing yet, and begins wherever the source does. */
    boolean isOvertaken(long sourceStart, long localEnd) {
        return localEnd > 0 && sourceStart > localEnd;
    }

    boolean hasDiverged(LogComparison ofLastBatch) {
        return ofLastBatch.differs();
    }

    /**
     * Whether a transaction is open here that the source has ended, although the whole source is copied. A source reports no last
     * stable offset below its log start.
     */
    boolean hasLostMarker(long localStable, SourceRead read) {
        return localStable < read.lastStableOffset() && read.lastStableOffset() > read.startOffset();
    }

    boolean mayHaveExpired(long ageMillis, long deleteRetentionMillis) {
        return ageMillis >= deleteRetentionMillis / 2;
    }

    /** The marker of a transaction that is open here may have been in a gap. */
    boolean mustSeekOpenTransactions() {
        return true;
    }

    boolean mustAuditWithoutLastBatch() {
        return true;
    }

    boolean mustStopAfterFailedAudit() {
        return true;
    }

    /** Compaction may have removed records here because of later ones that the source does not have. */
    boolean mustCopyAnew(boolean compacted) {
        return compacted;
    }
}
