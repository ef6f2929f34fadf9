package akkord.persistence.folders;

import akkord.persistence.log.LogCopy;
import akkord.persistence.log.PartitionLog;
import akkord.persistence.log.file.DiskRate;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copying thread and the rate limit that all log moves of a node share. {@link PlacedLog} runs each move. */
final class LogMoves implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLogs.class);

    private final DiskRate rate;
    private final CopyingThread copying = new CopyingThread();

    LogMoves(DiskRate rate) {
        this.rate = rate;
    }

    DiskRate rate() {
        return rate;
    }

    /** Copies in the background what the copy still lacks. */
    void catchUp(LogMove move) {
        copying.run("copying a log", move::catchUp);
    }

    /** Deletes the copy of a move that has failed or was cancelled. */
    void remove(LogMove unfinished) {
        copying.run("removing the unfinished copy of a log", unfinished.copy()::remove);
    }

    /** Deletes the source of a finished move. If that fails, the next opening of the log does it. */
    void succeeded(LogMove move, PartitionLog log) {
        try {
            LogCopy.Leftover rest = move.copy().succeededBy(log);
            copying.run("deleting the files of a log that has moved", rest::delete);
        } catch (IOException trouble) {
            LOG.warn("{} has moved, but what is left of it in its former folder cannot be removed yet", log, trouble);
        }
    }

    @Override
    public void close() {
        rate.close();
        copying.close();
    }
}
