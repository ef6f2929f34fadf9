package akkord.persistence.log;

import akkord.persistence.log.checkpoint.HighWatermarks;
import akkord.persistence.log.checkpoint.RecoveryPoints;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.removal.DamagedLogs;
import akkord.persistence.log.removal.DeletedLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

/**
 * The resources that all logs in one folder share: open files, the flusher and the checkpoint files. Thread-safe.
 *
 * @param folder has a folder for each log
 */
record LogResources(
        Path folder,
        LogBounds bounds,
        FileCache files,
        WriteAheadLog writeAhead,
        Flusher flusher,
        RecoveryPoints recoveryPoints,
        HighWatermarks highWatermarks,
        DeletedLogs deletedLogs,
        DamagedLogs damagedLogs,
        BatchTimes batchTimes,
        Clock clock,
        Force force,
        PageCache pageCache) {

    /** Replays the write-ahead log, reads the checkpoints in {@code folder}, and finishes the deletions that a crash has interrupted. */
    static LogResources open(
            Path folder, LogBounds bounds, BatchTimes batchTimes, Clock clock, Force force, PageCache pageCache)
            throws IOException {
        WriteAheadLog writeAhead = WriteAheadLog.open(folder, force);
        RecoveryPoints recoveryPoints = RecoveryPoints.open(folder, force);
        HighWatermarks highWatermarks = HighWatermarks.open(folder, force);
        DeletedLogs deletedLogs = new DeletedLogs(folder, recoveryPoints, highWatermarks);
        deletedLogs.finish();
        LogCopy.removeUnfinished(folder);
        return new LogResources(
                folder,
                bounds,
                new FileCache(bounds.openFilesMax()),
                writeAhead,
                new Flusher(writeAhead),
                recoveryPoints,
                highWatermarks,
                deletedLogs,
                DamagedLogs.open(folder, recoveryPoints, highWatermarks, force),
                batchTimes,
                clock,
                force,
                pageCache);
    }

    /** Call when all logs are closed. */
    void close() throws IOException {
        deletedLogs.close();
        recoveryPoints.close();
        highWatermarks.close();
        flusher.close();
        files.close();
        writeAhead.close();
    }
}
