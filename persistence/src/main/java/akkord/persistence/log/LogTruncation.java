package akkord.persistence.log;

import java.io.IOException;

/**
 * Truncates or empties a follower's log, together with its epochs, producers, recovery point and compaction state. Owner only.
 * {@link Truncation} and {@link FullTruncation} change the files.
 */
final class LogTruncation {

    private final OpenLog log;
    private final LogAppender appender;
    private final LogStart start;
    private final CompactedSegments compacted;

    LogTruncation(OpenLog log, LogAppender appender, LogStart start, CompactedSegments compacted) {
        this.log = log;
        this.appender = appender;
        this.start = start;
        this.compacted = compacted;
    }

    /** See {@link PartitionLog#truncateTo}. */
    long truncateTo(long offset) throws IOException {
        synchronized (log) {
            log.checkWritable();
            LogState now = log.state();
            if (offset >= now.logEndOffset()) return now.logEndOffset();
            if (offset <= now.logStartOffset()) return restartAt(now.logStartOffset());
            LogState cut = Truncation.at(now, offset);
            if (cut.logEndOffset() < now.logStartOffset()) return restartAt(cut.logEndOffset());
            // The files shrink last, so that neither recovery nor a reader expects bytes that are gone.
            compacted.beforeTruncation(cut.logEndOffset());
            log.producers.dropAbove(cut.logEndOffset());
            log.beforeTruncation(cut);
            log.publish(cut);
            Truncation.run(now, cut);
            // Deleted segments must not reappear after a power failure, behind newer records.
            if (now.segments().length > cut.segments().length) log.flushed.forceNames();
            truncated();
            log.producers.truncated(cut, log.reader);
            return cut.logEndOffset();
        }
    }

    /** See {@link PartitionLog#truncateFullyAndStartAt}. */
    long restartAt(long offset) throws IOException {
        synchronized (log) {
            log.checkWritable();
            compacted.beforeTruncation(offset);
            log.resources.writeAhead().exclude(log.flushed);
            log.flushed.named();
            try {
                log.publish(FullTruncation.run(
                        log.resources,
                        log.folder,
                        log.noteName,
                        log.state(),
                        log.epochs,
                        offset,
                        log.settings().indexIntervalBytes()));
                start.nothingIsDue();
            } catch (IOException halfDone) {
                // A later checkpoint would name segments that are deleted.
                log.release();
                throw halfDone;
            }
            truncated();
            log.producers.recover(log.state(), log.reader);
            return offset;
        }
    }

    private void truncated() {
        long end = log.state().logEndOffset();
        log.flushed.lowerTo(end);
        log.epochs.truncateFrom(end);
        appender.truncated();
    }
}
