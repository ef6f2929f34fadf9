package akkord.persistence.log;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/** The end of a log: appends batches to the active segment, and rolls that when it is full or old. Owner only. */
final class LogAppender {

    private final OpenLog log;
    private final SegmentAge age = new SegmentAge(new SplittableRandom());

    /** At least the leader epoch of the last batch. */
    private int lastEpoch;

    LogAppender(OpenLog log) {
        this.log = log;
        this.lastEpoch = log.epochs.latestEpoch();
    }

    /** See {@link PartitionLog#append}. */
    long append(ByteBuffer[] batches, int leaderEpoch) throws IOException {
        log.checkWritable();
        LogState before = log.state();
        boolean newEpoch = log.epochs.note(leaderEpoch, before.logEndOffset());
        log.producers.appending(batches);
        try {
            writeAcrossSegments(batches);
            if (leaderEpoch < lastEpoch) {
                // The controller was restored from a copy. Recovery would take a lower epoch above the recovery point
                // for
                // a truncated batch that came back.
                log.checkpoint();
                log.resources.recoveryPoints().write();
            }
            lastEpoch = leaderEpoch;
        } catch (IOException failed) {
            if (log.state() != before) undo(before, failed);
            long end = log.state().logEndOffset();
            if (newEpoch && end == before.logEndOffset()) log.epochs.forget(leaderEpoch);
            log.producers.table().rollBack(end);
            throw failed;
        }
        long end = log.state().logEndOffset();
        log.producers.appended(end);
        return end;
    }

    private void writeAcrossSegments(ByteBuffer[] batches) throws IOException {
        int from = 0;
        while (from < batches.length) {
            rollIfFull(batches[from]);
            int to = log.state().fitting(batches, from, log.settings().segmentBytes());
            write(from == 0 && to == batches.length ? batches : Arrays.copyOfRange(batches, from, to));
            from = to;
        }
    }

    private void write(ByteBuffer[] batches) throws IOException {
        LogState now = log.state();
        LogState next = now.written(batches);
        age.wrote(log.nowMillis());
        now.active().append(batches, next.activeBytes() - now.activeBytes());
        log.publish(next);
    }

    /** Removes the part of a failed append that went into earlier segments. */
    private void undo(LogState before, IOException cause) {
        synchronized (log) {
            try {
                // A checkpoint may have covered that part meanwhile.
                log.beforeTruncation(before);
                log.flushed.named();
                Truncation.run(log.state(), before);
                log.publish(before);
                log.flushed.lowerTo(before.logEndOffset());
                age.unknown();
            } catch (IOException cannotTruncate) {
                cause.addSuppressed(cannotTruncate);
            }
        }
    }

    private void rollIfFull(ByteBuffer next) throws IOException {
        LogState now = log.state();
        if (now.activeBytes() == 0) return;
        TopicSettings settings = log.settings();
        boolean full = (long) now.activeBytes() + next.remaining() > settings.segmentBytes()
                || RecordBatch.endOffset(next) - now.active().baseOffset() > Integer.MAX_VALUE
                || now.active().indexes().areFull(settings.segmentIndexBytes());
        if (full || age.isOld(now.active(), settings, log.nowMillis())) roll();
    }

    void rollIfOld(long nowMillis) throws IOException {
        LogState now = log.state();
        if (now.activeBytes() > 0 && age.isOld(now.active(), log.settings(), nowMillis)) roll();
    }

    /** Closes the active segment, has it flushed in the background, and begins a new one. */
    void roll() throws IOException {
        log.state().active().indexes().flush();
        beginSegment();
        log.resources.flusher().forceSoon(log);
    }

    /** Begins a new segment without flushing the active one, which is enough if that is about to be deleted. */
    void beginSegment() throws IOException {
        LogState now = log.state();
        Segment fresh = Segment.create(
                log.resources.files(),
                log.resources.force(),
                log.folder,
                now.logEndOffset(),
                log.settings().indexIntervalBytes());
        log.flushed.named();
        log.publish(now.rolled(fresh));
        log.producers.rolled();
        age.unknown();
    }

    /** Call after the log and its epochs were truncated. */
    void truncated() {
        age.unknown();
        lastEpoch = log.epochs.latestEpoch();
    }
}
