package akkord.persistence.log.removal;

import akkord.persistence.log.checkpoint.HighWatermarks;
import akkord.persistence.log.checkpoint.RecoveryPoints;
import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Deletes logs. A log's folder is renamed atomically and then emptied. The empty folder stays until the checkpoint
 * files have been written without that log; otherwise a replica recreated after a crash would be checked against its
 * predecessor's recovery point. So a deletion need not write the checkpoints, which gets slower with more logs and
 * fails on a full disk. Thread-safe.
 */
public final class DeletedLogs {

    private static final String SUFFIX = ".deleted";

    /** Also matches the names that an earlier version used, whose number is too long for a partition. */
    private static final Pattern FOLDER = Pattern.compile(".+\\.deleted|\\.deleted-.+-\\d{10,}");

    private final Path logsFolder;
    private final RecoveryPoints recoveryPoints;
    private final HighWatermarks highWatermarks;
    private final Set<Path> emptied = ConcurrentHashMap.newKeySet();

    public DeletedLogs(Path logsFolder, RecoveryPoints recoveryPoints, HighWatermarks highWatermarks) {
        this.logsFolder = logsFolder;
        this.recoveryPoints = recoveryPoints;
        this.highWatermarks = highWatermarks;
    }

    /** Completes the deletions that an earlier process left unfinished. */
    public void finish() throws IOException {
        Set<String> names = new HashSet<>(LogFiles.folders(logsFolder, FOLDER));
        if (names.isEmpty()) return;
        recoveryPoints.removeIf(note -> names.contains(LogFiles.aside(note, SUFFIX)));
        highWatermarks.removeIf(note -> names.contains(LogFiles.aside(note, SUFFIX)));
        for (String name : names) {
            try {
                empty(logsFolder.resolve(name));
            } catch (IOException stuck) {
                LogFiles.LOG.warn("{} of a deleted log cannot be emptied: remove it", logsFolder.resolve(name), stuck);
            }
        }
        try {
            forget();
        } catch (IOException fullDisk) {
            LogFiles.LOG.warn("the checkpoints cannot be written yet after the deletion of logs", fullDisk);
        }
    }

    /** Deletes a log that is not open, if it exists. */
    public void delete(TopicPartition partition) throws IOException {
        Path folder = LogFiles.folder(logsFolder, partition);
        TopicId topic = TopicIdFile.read(folder);
        if (topic == null) {
            deleteNameless(partition, folder);
            return;
        }
        empty(putAway(partition, topic));
    }

    /** The first half of a deletion: renames the folder and returns its new path, to be passed to {@link #empty}. */
    public Path putAway(TopicPartition partition, TopicId topic) throws IOException {
        String note = LogFiles.noteName(partition, topic);
        Path away = moveAway(LogFiles.folder(logsFolder, partition), note);
        recoveryPoints.remove(note);
        highWatermarks.remove(note);
        return away;
    }

    /** Deletes a log that was set aside, and so has no checkpoint entries. */
    public void deleteSetAside(Path folder, TopicPartition partition, TopicId topic) throws IOException {
        empty(moveAway(folder, LogFiles.noteName(partition, topic)));
    }

    private Path moveAway(Path folder, String note) throws IOException {
        Path away = logsFolder.resolve(LogFiles.aside(note, SUFFIX));
        if (Files.exists(away)) LogFiles.deleteFiles(away);
        return Files.move(folder, away, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes a log whose folder is missing or has no topic id. The checkpoints are written first. */
    private void deleteNameless(TopicPartition partition, Path folder) throws IOException {
        recoveryPoints.removeIf(note -> LogFiles.isNoteOf(partition, note));
        highWatermarks.removeIf(note -> LogFiles.isNoteOf(partition, note));
        recoveryPoints.write();
        highWatermarks.write();
        if (!Files.exists(folder)) return;
        LogFiles.deleteFiles(folder);
        Files.delete(folder);
    }

    public void empty(Path folder) throws IOException {
        LogFiles.deleteFiles(folder);
        emptied.add(folder);
    }

    /**
     * Completes the deletion of this log's predecessor. Call it before creating the folder, so that no stale checkpoint
     * applies.
     */
    public synchronized void forget(String noteName) throws IOException {
        Path former = logsFolder.resolve(LogFiles.aside(noteName, SUFFIX));
        if (!Files.exists(former)) return;
        // The deletion may have failed halfway, and its leftovers would mark the new log as deleted at the next
        // start.
        empty(former);
        forget();
    }

    /** Stops writing checkpoints, and leaves the remaining empty folders to the next start. */
    public synchronized void close() {
        emptied.clear();
    }

    /** Writes the checkpoints without the deleted logs, and then removes their empty folders. */
    public synchronized void forget() throws IOException {
        List<Path> gone = List.copyOf(emptied);
        if (gone.isEmpty()) return;
        recoveryPoints.write();
        highWatermarks.write();
        for (Path folder : gone) {
            Files.deleteIfExists(folder);
            emptied.remove(folder);
        }
    }
}
