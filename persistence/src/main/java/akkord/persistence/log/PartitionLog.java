package akkord.persistence.log;

import akkord.persistence.log.checkpoint.EpochEnd;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/**
 * One replica's log. One owner makes all changes, one call at a time. {@link #reader()} and the offsets serve any thread; flushes,
 * checkpoints and compaction run beside the owner.
 *
 * <p>The work is divided by subject, over a shared {@link OpenLog}: {@link LogAppender} has the log's end, {@link LogRetention}
 * its start, {@link LogTruncation} a follower's truncations, and {@link LogCompaction} the closed segments.
 */
public final class PartitionLog {

    /** Keeps track of the open logs of a folder. */
    interface Registry {

        void closed(PartitionLog log);

        void deleteFiles(TopicPartition partition) throws IOException;
    }

    private final Registry registry;
    private final OpenLog log;
    private final LogAppender appender;
    private final LogRetention retention;
    private final LogTruncation truncation;
    private final LogCompaction compaction;

    /**
     * Creates the log, or recovers it from its files.
     *
     * @throws DamagedLogException if bytes that had been flushed are missing or wrong
     */
    PartitionLog(
            LogResources resources,
            Registry registry,
            TopicPartition partition,
            TopicId topicId,
            TopicSettings settings)
            throws IOException {
        this.registry = registry;
        this.log = new OpenLog(resources, partition, topicId, settings, () -> registry.closed(this));
        LogStart start = new LogStart(log.folder, resources.force());
        CompactedSegments compacted = new CompactedSegments(log);
        this.appender = new LogAppender(log);
        this.retention = new LogRetention(log, appender, start);
        this.truncation = new LogTruncation(log, appender, start, compacted);
        this.compaction = new LogCompaction(log, appender, compacted);
    }

    // Reading

    public Path folder() {
        return log.folder;
    }

    public LogReader reader() {
        return log.reader;
    }

    /** The idempotent producers. Owner only. {@link #append} commits or rolls back what is staged in the table. */
    public ProducerTable producers() {
        return log.producers.table();
    }

    public long logStartOffset() {
        return log.state().logStartOffset();
    }

    public long logEndOffset() {
        return log.state().logEndOffset();
    }

    /** The leader epoch of the last batch; -1 if the log never had one. */
    public int latestEpoch() {
        return log.epochs.latestEpoch();
    }

    /** Where the largest epoch up to {@code epoch} ends. A follower truncates to that offset (KIP-101, KIP-279). */
    public EpochEnd endOffsetForEpoch(int epoch) {
        return log.epochs.endOffset(epoch, logEndOffset());
    }

    TopicPartition partition() {
        return log.partition;
    }

    TopicSettings settings() {
        return log.settings();
    }

    LogState state() {
        return log.state();
    }

    /** While it is held, the log is neither truncated nor closed, and loses no segment. */
    Object lock() {
        return log;
    }

    // Changing

    /**
     * Appends whole, checked batches that have their offsets, from {@link #logEndOffset()} on; compaction may have left gaps. They
     * go in one gathered write, unless a segment fills up in between. Returns the new end. After an exception none of them is in the
     * log, and a later append may succeed.
     */
    public long append(ByteBuffer[] batches, int leaderEpoch) throws IOException {
        return appender.append(batches, leaderEpoch);
    }

    /** Closes the active segment and begins a new one. */
    public void roll() throws IOException {
        appender.roll();
    }

    /** Removes the records below {@code offset}, and deletes the segments that hold no others. Returns the new start. */
    public long advanceLogStart(long offset) throws IOException {
        return retention.advanceLogStart(offset);
    }

    /**
     * Applies retention: deletes whole segments that are too old or make the log too large, but no record at or above {@code
     * lastStableOffset}. Also rolls the active segment if it is old enough. A tiered log is only rolled. Returns the number of deleted segments.
     */
    public int clean(long nowMillis, long lastStableOffset) throws IOException {
        return retention.clean(nowMillis, lastStableOffset);
    }

    /** Removes the batch that holds {@code offset} and all later ones. Returns the new end. */
    public long truncateTo(long offset) throws IOException {
        return truncation.truncateTo(offset);
    }

    /** Empties the log; the next record gets {@code offset}. After an exception the log must be opened again. */
    public long truncateFullyAndStartAt(long offset) throws IOException {
        return truncation.restartAt(offset);
    }

    public LogCompaction compaction() {
        return compaction;
    }

    /** A smaller segment size takes effect with the next append. */
    public void updateSettings(TopicSettings newSettings) {
        log.updateSettings(newSettings);
    }

    // Durability

    /** All records below this offset are on the disk. */
    public long flushedOffset() {
        return log.flushed.offset();
    }

    /** Completes when all records below {@code upTo} are on the disk. Concurrent requests share one flush. */
    public CompletionStage<Long> flush(long upTo) {
        return log.resources.flusher().flush(log, upTo);
    }

    /** Completes when any flush of this log has failed. The log then refuses writes until the node restarts. */
    public CompletionStage<IOException> flushFailure() {
        return log.flushed.failure();
    }

    /** See {@link OpenLog#force}. */
    long force() throws IOException {
        return log.force();
    }

    /** See {@link OpenLog#checkpoint}. */
    void checkpoint() throws IOException {
        log.checkpoint();
    }

    /** Writes a snapshot of the producers, so that recovery replays only later batches. */
    public void checkpointProducers() {
        if (!log.isClosed()) log.producers.checkpoint(logEndOffset());
    }

    /** Checkpoints the log and releases its files. It cannot be used afterwards. */
    public void close() throws IOException {
        log.close();
    }

    /** Closes the log and deletes its files. */
    public void delete() throws IOException {
        log.release();
        registry.deleteFiles(log.partition);
    }
}
