package akkord.persistence.log.producers;

import akkord.protocol.domain.ErrorCode;

/** Whether one append fits what its producer wrote before. */
public sealed interface ProducerVerdict {

    /** The append continues the sequence, or its producer is not idempotent. */
    enum Fits implements ProducerVerdict {
        FITS
    }

    /**
     * A duplicate: all batches are already in the log, or staged.
     *
     * @param baseOffset {@link #UNKNOWN_OFFSET} if the original is too old to be remembered
     * @param lastOffset the offset of the last record, or a later one
     */
    record Repeated(long baseOffset, long lastOffset, long timestampMillis) implements ProducerVerdict {

        public static final long UNKNOWN_OFFSET = -1;
    }

    /** @param what the error message, without the partition's name */
    record Refused(ErrorCode code, String what) implements ProducerVerdict {}
}
