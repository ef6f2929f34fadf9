package akkord.protocol.partition;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads of one replica's log from any thread, never blocked by its writer. */
public interface LogReader {

    /**
     * The batches from the one that contains {@code offset} on, up to but not including {@code below}.
     *
     * @param maxBytes bounds the slice; if {@code atLeastOneBatch}, the first batch is given whatever its size
     * @throws OffsetOutOfRangeException below the log start or above the log end
     * @throws IOException the file cannot be read, or is damaged: then a {@link DamagedLogException}
     */
    LogSlice read(long offset, long below, int maxBytes, boolean atLeastOneBatch) throws IOException;

    /** The first record at or after {@code timestampMillis} below {@code below}; reads the one batch that holds it. */
    Optional<TimestampedOffset> firstAtOrAfter(long timestampMillis, long below) throws IOException;

    /** The record with the largest timestamp below {@code below}. */
    Optional<TimestampedOffset> maxTimestamp(long below) throws IOException;

    /**
     * Where the largest leader epoch up to {@code leaderEpoch} that the log holds ends (KIP-101, KIP-279);
     * {@link EpochEnd#UNKNOWN} when it holds none.
     */
    default EpochEnd endOffsetForEpoch(int leaderEpoch) {
        return EpochEnd.UNKNOWN;
    }

    /** The leader epoch in which the record at {@code offset} was written; -1 if that is not known. */
    default int epochAt(long offset) {
        return -1;
    }

    /** Where the log begins by now: behind the start in a view that was taken before. */
    default long logStartOffset() {
        return 0;
    }

    /**
     * The aborted transactions that have records or their marker in {@code from} up to, without, {@code below}; by their markers.
     *
     * @throws OffsetOutOfRangeException what was there is deleted by now, so that nobody knows: it must not pass for committed
     */
    default List<AbortedTransaction> abortedTransactions(long from, long below) throws IOException {
        return List.of();
    }

    /** Bytes in all slices that {@link #read} has given since the log was opened. */
    default long bytesRead() {
        return 0;
    }

    /** Bytes in all segments. */
    long sizeBytes();

    /** About how many bytes of log the offsets from {@code from} on, up to, without, {@code below} take. */
    default long sizeBytes(long from, long below) {
        return from < below ? sizeBytes() : 0;
    }

    /**
     * The part around {@code offset} that can be passed over, or has to be read, by who looks for {@code sought}.
     *
     * @param bytesBefore where the newest record is sought first, a part that has to be read begins about so much before
     *     {@code offset}, if the log knows a batch there
     */
    default LogPart part(long offset, Sought sought, int bytesBefore) throws IOException {
        return new LogPart(0, Long.MAX_VALUE, true);
    }

    /** What can be deleted first: whole files from the oldest on, at most so many, and none with a record at or behind {@code below}. */
    default List<StoredFile> oldestFiles(long below, int atMost) throws IOException {
        return List.of();
    }

    /**
     * A part of a log that is deleted as a whole.
     *
     * @param latestMillis the latest time of its records, but no later than the last of them was written
     * @param endOffset behind its last record
     */
    record StoredFile(long bytes, long latestMillis, long endOffset) {}

    /** A record's place and time. @param leaderEpoch of its batch, -1 if unknown */
    record TimestampedOffset(long offset, long timestampMillis, int leaderEpoch) {}

    /** The end of a leader epoch in a log: the offset after its last record. */
    record EpochEnd(int leaderEpoch, long endOffset) {

        public static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);
    }
}
