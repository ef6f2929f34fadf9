package akkord.actors.partition.storage;

import akkord.persistence.folders.PlacedLog;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/**
 * A replica's interface to its segment log. Only the replica's actor calls it, except for {@link #reader()}, which any
 * thread may use. Every method may block.
 */
public interface ReplicaLog {

    Path folder();

    LogReader reader();

    /** The state of this log's idempotent producers. {@link #append} commits or rolls back the staged changes. */
    ProducerTable producers();

    /** Checkpoints the producer state if it has changed. A failure only slows down the next start. */
    void checkpointProducers();

    long logStartOffset();

    long logEndOffset();

    /** Everything below is known to be on the disk. */
    long flushedOffset();

    /**
     * One gathered write of admitted batches, whose offsets follow on from {@link #logEndOffset()}. Returns the
     * new end. After an exception nothing of it is in the log, which can be used as before.
     */
    long append(ByteBuffer[] batches, int leaderEpoch) throws IOException;

    /** The leader epoch of the last batch, -1 if there never was one. */
    int lastEpoch();

    /** Truncates the log from the batch that contains {@code offset}. Returns the new log end offset. */
    long truncateTo(long offset) throws IOException;

    /** Empties the log; the next record gets {@code offset}. */
    void restartAt(long offset) throws IOException;

    /** Flushes all records below {@code upToOffset}, together with other pending flushes. */
    CompletionStage<Long> flush(long upToOffset);

    /**
     * Completes when any flush, including a background one, or the log's folder has failed. The log then accepts no
     * more writes.
     */
    CompletionStage<IOException> failure();

    /** Deletes the records below {@code offset}. Returns the new log start offset. */
    long advanceLogStart(long offset) throws IOException;

    /**
     * Applies retention and rolls by age. Deletes nothing at or above {@code lastStableOffset}. Returns the number of
     * deleted segments.
     */
    int clean(long nowMillis, long lastStableOffset) throws IOException;

    /** How far this log is compacted. */
    CompactionProgress compactionProgress();

    /** Whether {@code bytes} more would fit on the disk, tested by writing and removing that many. */
    boolean hasSpaceFor(long bytes);

    void updateSettings(TopicSettings settings);

    /** See {@link PlacedLog#moveTo}. */
    void moveTo(Path folder, Runnable ownersTurn) throws IOException;

    /** See {@link PlacedLog#moveOn}. */
    PlacedLog.Outcome moveOn() throws IOException;

    /** Flushes, and keeps the files. */
    void close() throws IOException;

    /** Closes, and removes the files. */
    void delete() throws IOException;

    /** Closes the active segment, which must have records. */
    void roll() throws IOException;
}
