package akkord.persistence.log;

import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.util.List;

/** The start of a log: moves it by retention or on request, and deletes the segments below it. Owner only. */
final class LogRetention {

    private final OpenLog log;
    private final LogAppender appender;
    private final LogStart start;

    LogRetention(OpenLog log, LogAppender appender, LogStart start) {
        this.log = log;
        this.appender = appender;
        this.start = start;
    }

    /** See {@link PartitionLog#advanceLogStart}. */
    long advanceLogStart(long offset) throws IOException {
        synchronized (log) {
            log.checkWritable();
            deleteBelow(offset);
            return log.state().logStartOffset();
        }
    }

    /** See {@link PartitionLog#clean}. */
    int clean(long nowMillis, long lastStableOffset) throws IOException {
        synchronized (log) {
            log.checkWritable();
            TopicSettings settings = log.settings();
            // The leader of a tiered log decides on deletions, because only it knows which segments are uploaded.
            boolean isTiered = settings.tiering().enabled();
            if (isTiered && Retention.hasActiveExpired(log.state(), settings, nowMillis)) appender.roll();
            long from = settings.cleanupPolicy().deletes() && !isTiered
                    ? Retention.newStart(log.state(), settings, nowMillis, lastStableOffset)
                    : log.state().logStartOffset();
            int deleted = deleteBelow(from);
            appender.rollIfOld(nowMillis);
            return deleted;
        }
    }

    /**
     * Returns the number of deleted segments. If the new start cannot be stored, no record is removed. A file that cannot be
     * deleted is retried by the next call.
     */
    private int deleteBelow(long offset) throws IOException {
        if (offset >= log.state().logEndOffset() && log.state().activeBytes() > 0) appender.beginSegment();
        LogState now = log.state();
        LogState kept = now.from(Math.min(Math.max(offset, now.logStartOffset()), now.logEndOffset()));
        long from = kept.logStartOffset();
        int gone = now.segments().length - kept.segments().length;
        boolean moves = from > now.logStartOffset();
        if (moves || gone > 0) start.note(from, List.of(now.segments()).subList(0, gone));
        log.publish(kept);
        log.resources.recoveryPoints().moveStart(log.noteName, from);
        log.epochs.truncateBefore(from);
        if (moves) log.producers.startMoved(from, now.logEndOffset());
        return start.deleteDue();
    }
}
