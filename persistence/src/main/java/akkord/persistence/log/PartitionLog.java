package akkord.persistence.log;

import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.checkpoint.EpochEnd;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/**
 * One replica's log. Everything that changes it is called by one owner, one call at a time; {@link #reader()}
 * serves any thread, {@link #force()} and the checkpoint run beside the owner.
 */
public final class PartitionLog {

    private final LogEnvironment environment;
    private final TopicPartition partition;
    private final String noteName;
    private final Path folder;
    private final EpochCheckpoint epochs;
    private final SegmentReader reader;
    private final FlushProgress progress;
    private final ProducerStates producers;
    private final LogStart start;
    private final LogCompaction compaction;
    private volatile LogState state;
    private volatile boolean closed;
    private volatile TopicSettings settings;
    private final SegmentAge age = new SegmentAge(new SplittableRandom());
    /** Of the last batch, or a higher one. */
    private int lastEpoch;

    private PartitionLog(
            LogEnvironment environment,
            TopicPartition partition,
            String noteName,
            Path folder,
            LogState state,
            EpochCheckpoint epochs,
            FlushProgress progress,
            TopicSettings settings) {
        this.environment = environment;
        this.partition = partition;
        this.noteName = noteName;
        this.folder = folder;
        this.state = state;
        this.epochs = epochs;
        this.progress = progress;
        this.settings = settings;
        this.lastEpoch = epochs.latestEpoch();
        this.producers = new ProducerStates(
                folder, environment.clock(), environment.bounds().producersMax());
        this.reader = new SegmentReader(this::state, environment.batchTimes(), epochs);
        this.start = new LogStart(folder, environment.force());
        this.compaction = new LogCompaction(this, environment, noteName);
    }

    /**
     * Opens a log, recovering what a crash has left, or makes a new one.
     *
     * @throws DamagedLogException bytes that were durable once are missing or wrong
     */
    static PartitionLog open(
            LogEnvironment environment, TopicPartition partition, TopicId topicId, TopicSettings settings)
            throws IOException {
        Path folder = LogFolder.of(environment, partition, topicId);
        Force force = environment.force();
        String noteName = LogFiles.noteName(partition, topicId);
        FullTruncation.finish(environment, folder, noteName);
        RecoveryPoint point = environment.recoveryPoints().opening(noteName, folder);
        Recovery recovery = new Recovery(environment, folder, settings.indexIntervalBytes(), point);
        LogState state = recovery.run();
        EpochCheckpoint epochs = EpochRecovery.recover(folder, state, recovery, force);
        long flushed = point == null ? state.logStartOffset() : Math.min(point.offset(), state.logEndOffset());
        FlushProgress progress = new FlushProgress(force, folder, flushed);
        PartitionLog log =
                new PartitionLog(environment, partition, noteName, folder, state, epochs, progress, settings);
        log.producers.recover(state, log.reader);
        return log;
    }

    public Path folder() {
        return folder;
    }

    public LogReader reader() {
        return reader;
    }

    /** The idempotent producers; only for the log's owner. What it stages is kept or taken back by {@link #append}. */
    public ProducerTable producers() {
        return producers.table();
    }

    public LogCompaction compaction() {
        return compaction;
    }

    public long logStartOffset() {
        return state.logStartOffset();
    }

    public long logEndOffset() {
        return state.logEndOffset();
    }

    /** Everything below is on the disk. */
    public long flushedOffset() {
        return progress.offset();
    }

    /** Completes when a flush, whoever asked for it, has failed: nothing can be written here until the node restarts. */
    public CompletionStage<IOException> flushFailure() {
        return progress.failure();
    }

    /** The leader epoch of the last batch, -1 in a log that never had one. */
    public int latestEpoch() {
        return epochs.latestEpoch();
    }

    /** Where the largest epoch up to {@code epoch} ends; what a follower truncates to (KIP-101, KIP-279). */
    public EpochEnd endOffsetForEpoch(int epoch) {
        return epochs.endOffset(epoch, state.logEndOffset());
    }

    LogState state() {
        return state;
    }

    /** With other closed segments; by its owner. */
    void put(LogState compacted) {
        state = compacted;
    }

    TopicSettings settings() {
        return settings;
    }

    boolean isClosed() {
        return closed;
    }

    TopicPartition partition() {
        return partition;
    }

    /**
     * Writes whole, checked batches whose offsets follow on from {@link #logEndOffset()}: one gathered write for
     * all of them, unless a segment is full in between. Returns the new end. After an exception nothing of the
     * failed write is in the log, and a later one may succeed.
     */
    public long append(ByteBuffer[] batches, int leaderEpoch) throws IOException {
        usable();
        boolean newEpoch = epochs.note(leaderEpoch, state.logEndOffset());
        LogState before = state;
        producers.appending(batches);
        try {
            int from = 0;
            while (from < batches.length) {
                rollIfFull(batches[from]);
                int to = state.fitting(batches, from, settings.segmentBytes());
                write(from == 0 && to == batches.length ? batches : Arrays.copyOfRange(batches, from, to));
                from = to;
            }
            if (leaderEpoch < lastEpoch) {
                // as of a controller restored from a copy; recovery would take it for a batch that came back
                checkpoint();
                environment.recoveryPoints().write();
            }
            lastEpoch = leaderEpoch;
        } catch (IOException failed) {
            if (state != before) takeBack(before, failed);
            if (newEpoch && state.logEndOffset() == before.logEndOffset()) epochs.forget(leaderEpoch);
            producers.table().rollBack(state.logEndOffset());
            throw failed;
        }
        producers.appended(state.logEndOffset());
        return state.logEndOffset();
    }

    /** Batches written before the segment was full go too when those behind them could not be written. */
    private synchronized void takeBack(LogState before, IOException cause) {
        try {
            // A checkpoint may have come in between: what it names is about to go.
            lowerRecoveryPoint(before);
            progress.named();
            Truncation.run(state, before);
            state = before;
            progress.lowerTo(before.logEndOffset());
            age.unknown();
        } catch (IOException cannotCut) {
            cause.addSuppressed(cannotCut);
        }
    }

    private void write(ByteBuffer[] batches) throws IOException {
        LogState now = state;
        LogState next = now.written(batches);
        age.wrote(environment.clock().millis());
        now.active().append(batches, next.activeBytes() - now.activeBytes());
        state = next;
    }

    private void rollIfFull(ByteBuffer next) throws IOException {
        LogState now = state;
        if (now.activeBytes() == 0) return;
        boolean full = (long) now.activeBytes() + next.remaining() > settings.segmentBytes()
                || RecordBatch.endOffset(next) - now.active().baseOffset() > Integer.MAX_VALUE
                || now.active().indexesFull(settings.segmentIndexBytes());
        if (full || age.isOld(now.active(), settings, environment.clock().millis())) roll();
    }

    /** Closes the active segment and begins another. */
    void roll() throws IOException {
        state.active().flushIndexes();
        beginSegment();
        environment.flusher().forceSoon(this);
    }

    private void beginSegment() throws IOException {
        LogState now = state;
        Segment fresh = Segment.create(
                environment.files(), environment.force(), folder, now.logEndOffset(), settings.indexIntervalBytes());
        progress.named();
        state = now.rolled(fresh);
        producers.rolled();
        age.unknown();
    }

    /** Completes when everything below {@code upTo} is on the disk, sharing the flush with whoever else waits. */
    public CompletionStage<Long> flush(long upTo) {
        return environment.flusher().flush(this, upTo);
    }

    /** Forces what is in the log now, unless an earlier flush has failed. */
    synchronized long force() throws IOException {
        return closed ? progress.offset() : progress.force(state);
    }

    /**
     * Forces what is not durable yet and moves the recovery point there. It holds off whoever would cut or drop
     * segments: a point noted behind their back would name bytes that are gone, and the next start would call
     * that damage.
     */
    synchronized void checkpoint() throws IOException {
        LogState now = state;
        if (closed) return;
        environment.recoveryPoints().writeName(noteName);
        if (AbortedIndex.force(now.segments())) progress.forceNames();
        force();
        now.active().flushIndexes();
        epochs.writeIfChanged();
        environment.recoveryPoints().put(noteName, now.end());
    }

    /** Writes down what is known of the producers, so that a start after a crash reads only the headers behind that. */
    public void checkpointProducers() {
        if (!closed) producers.checkpoint(state.logEndOffset());
    }

    void snapshotProducers(long changing) throws IOException {
        producers.snapshotBefore(changing, state.logEndOffset());
    }

    /** Drops what lies below {@code offset}; whole segments go at once. Returns the new start. */
    public synchronized long advanceLogStart(long offset) throws IOException {
        usable();
        drop(offset);
        return state.logStartOffset();
    }

    /**
     * Retention: whole segments that are too old, or that make the log larger than it may be, go; never what lies at or
     * above {@code lastStableOffset}. When the active one goes, another is begun; also when it is old enough to be closed.
     * Returns how many segments went.
     */
    public synchronized int clean(long nowMillis, long lastStableOffset) throws IOException {
        usable();
        long from = state.logStartOffset();
        if (settings.cleanupPolicy().deletes()) from = Retention.newStart(state, settings, nowMillis, lastStableOffset);
        int gone = drop(from);
        if (state.activeBytes() > 0 && age.isOld(state.active(), settings, nowMillis)) roll();
        return gone;
    }

    /** When the start cannot be noted, nothing has changed; a file that cannot be deleted is tried again by the next call. */
    private int drop(long offset) throws IOException {
        if (offset >= state.logEndOffset() && state.activeBytes() > 0) beginSegment();
        LogState now = state;
        LogState kept = now.from(Math.min(Math.max(offset, now.logStartOffset()), now.logEndOffset()));
        long from = kept.logStartOffset();
        int gone = now.segments().length - kept.segments().length;
        boolean moves = from > now.logStartOffset();
        if (moves || gone > 0) start.note(from, List.of(now.segments()).subList(0, gone));
        state = kept;
        environment.recoveryPoints().moveStart(noteName, from);
        epochs.truncateBefore(from);
        if (moves) producers.startMoved(from, now.logEndOffset());
        return start.deleteDue();
    }

    /** Cuts everything at and behind {@code offset}, with the batch that holds it. Returns the new end. */
    public synchronized long truncateTo(long offset) throws IOException {
        usable();
        LogState now = state;
        if (offset >= now.logEndOffset()) return now.logEndOffset();
        if (offset <= now.logStartOffset()) return truncateFullyAndStartAt(now.logStartOffset());
        LogState cut = Truncation.at(now, offset);
        if (cut.logEndOffset() < now.logStartOffset()) return truncateFullyAndStartAt(cut.logEndOffset());
        compaction.cutting(cut.logEndOffset());
        // Neither a crash in between nor a reader may find less than was promised.
        producers.dropAbove(cut.logEndOffset());
        lowerRecoveryPoint(cut);
        state = cut;
        Truncation.run(now, cut);
        // Segments that came back after a loss of power would stand behind what is written from here on.
        if (now.segments().length > cut.segments().length) progress.forceNames();
        truncated();
        producers.truncated(state, reader);
        return state.logEndOffset();
    }

    /** Empties the log; the next record gets {@code offset}. After an exception it must be opened again. */
    public synchronized long truncateFullyAndStartAt(long offset) throws IOException {
        usable();
        compaction.cutting(offset);
        progress.named();
        try {
            state = FullTruncation.run(
                    environment, folder, noteName, state, epochs, offset, settings.indexIntervalBytes());
            start.nothingIsDue();
        } catch (IOException halfDone) {
            // no checkpoint may name what is gone by now
            release();
            throw halfDone;
        }
        truncated();
        producers.recover(state, reader);
        return offset;
    }

    private void truncated() {
        age.unknown();
        progress.lowerTo(state.logEndOffset());
        epochs.truncateFrom(state.logEndOffset());
        lastEpoch = epochs.latestEpoch();
    }

    private void lowerRecoveryPoint(LogState cutTo) throws IOException {
        environment.recoveryPoints().lowerTo(noteName, cutTo.end());
    }

    /** From now on these settings hold; a smaller segment size takes effect with the next append. */
    public void updateSettings(TopicSettings newSettings) {
        settings = newSettings;
    }

    /** Forces everything, remembers it, and lets the files go. The log is not used any more. */
    public void close() throws IOException {
        if (closed) return;
        try {
            checkpoint();
            if (state.logEndOffset() > 0) producers.snapshot(state.logEndOffset());
        } finally {
            release();
        }
    }

    /** Removes the log for good. */
    public void delete() throws IOException {
        release();
        environment.deleteFiles(partition);
    }

    private synchronized void release() {
        closed = true;
        environment.closed(this);
        reader.close();
        for (Segment segment : state.segments()) segment.releaseFiles();
    }

    void usable() throws IOException {
        if (closed) throw new IOException(folder + " is closed");
        progress.check();
    }
}
