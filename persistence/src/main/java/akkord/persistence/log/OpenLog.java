package akkord.persistence.log;

import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The state of one open log, and how far it is on the disk. {@link LogAppender}, {@link LogRetention}, {@link LogTruncation} and
 * {@link CompactedSegments} change it.
 *
 * <p>Its monitor is the log's lock. Everything that removes segments or bytes holds it, and so do flushes and checkpoints. An
 * append does not: it only publishes a new {@link LogState}.
 */
final class OpenLog {

    final LogResources resources;
    final TopicPartition partition;

    /** The log's key in the recovery points and high watermarks. */
    final String noteName;

    final Path folder;
    final EpochCheckpoint epochs;
    final FlushProgress flushed;
    final ProducerStates producers;
    final SegmentReader reader;

    private final Runnable onRelease;
    private volatile LogState state;
    private volatile TopicSettings settings;
    private volatile boolean closed;

    /**
     * Creates the log, or recovers it from its files.
     *
     * @param onRelease called under the lock when the log is closed
     * @throws DamagedLogException bytes that had been flushed are missing or wrong
     */
    OpenLog(
            LogResources resources,
            TopicPartition partition,
            TopicId topicId,
            TopicSettings settings,
            Runnable onRelease)
            throws IOException {
        resources.writeAhead().check();
        this.resources = resources;
        this.partition = partition;
        this.settings = settings;
        this.onRelease = onRelease;
        this.folder = LogFolder.of(resources, partition, topicId);
        this.noteName = LogFiles.noteName(partition, topicId);
        FullTruncation.finish(resources, folder, noteName);
        RecoveryPoint point = resources.recoveryPoints().opening(noteName, folder);
        Recovery recovery = new Recovery(resources, folder, settings.indexIntervalBytes(), point);
        this.state = recovery.run();
        this.epochs = EpochRecovery.recover(folder, state, recovery, resources.force());
        long flushedOffset = point == null ? state.logStartOffset() : Math.min(point.offset(), state.logEndOffset());
        this.flushed = new FlushProgress(resources.force(), folder, flushedOffset);
        this.producers = new ProducerStates(folder, resources.clock(), resources.bounds());
        this.reader = new SegmentReader(this::state, resources.batchTimes(), epochs);
        try {
            producers.recover(state, reader);
        } catch (IOException | RuntimeException failed) {
            producers.table().release();
            throw failed;
        }
    }

    LogState state() {
        return state;
    }

    /** Makes {@code next} visible to readers. Owner only. */
    void publish(LogState next) {
        state = next;
    }

    TopicSettings settings() {
        return settings;
    }

    void updateSettings(TopicSettings next) {
        settings = next;
    }

    long nowMillis() {
        return resources.clock().millis();
    }

    boolean isClosed() {
        return closed;
    }

    /** @throws IOException the log is closed, or a flush has failed */
    void checkWritable() throws IOException {
        if (closed) throw new IOException(folder + " is closed");
        flushed.check();
    }

    /** Forces all records to the disk, unless an earlier flush has failed. Returns the flushed offset. */
    synchronized long force() throws IOException {
        return closed ? flushed.offset() : flushed.force(state);
    }

    /**
     * Forces the log and moves its recovery point to the end. The lock keeps truncation and retention out: a recovery point that
     * named removed bytes would look like damage at the next start.
     */
    synchronized void checkpoint() throws IOException {
        LogState now = state;
        if (closed) return;
        resources.recoveryPoints().writeName(noteName);
        if (AbortedIndex.force(now.segments())) flushed.forceNames();
        force();
        now.active().indexes().flush();
        epochs.writeIfChanged();
        resources.recoveryPoints().put(noteName, now.end());
    }

    /** Must precede every truncation to {@code cut}. */
    void beforeTruncation(LogState cut) throws IOException {
        resources.writeAhead().exclude(flushed);
        resources.recoveryPoints().lowerTo(noteName, cut.end());
    }

    /** Checkpoints the log and its producers, and releases the files. */
    void close() throws IOException {
        if (closed) return;
        try {
            checkpoint();
            if (state.logEndOffset() > 0) producers.snapshot(state.logEndOffset());
        } finally {
            release();
        }
    }

    /** Closes the log without a checkpoint. */
    synchronized void release() {
        closed = true;
        try {
            resources.writeAhead().exclude(flushed);
        } catch (IOException failed) {
            // The write-ahead log keeps the copies, and lets no log open that they could overwrite.
            LogFiles.LOG.warn("{} is closed without a flush", folder, failed);
        }
        onRelease.run();
        producers.table().release();
        reader.close();
        for (Segment segment : state.segments()) segment.releaseFiles();
    }
}
