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
 * Logs on their way out. A folder gets another name in one step and is then emptied. It stays, empty, until the node's notes
 * are on the disk without that log: a replica that comes back after a kill would be held to what its former self had. So a
 * deletion writes no note, which costs more the more logs there are and cannot be done on a full disk. Any thread.
 */
public final class DeletedLogs {

    private static final String SUFFIX = ".deleted";

    /** Also as an earlier Akkord called them: no partition has such a number. */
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

    /** Does what an earlier run has left undone. */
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
            LogFiles.LOG.warn("that logs were deleted cannot be noted yet", fullDisk);
        }
    }

    /** Of a log that is not open; none is fine. */
    public void delete(TopicPartition partition) throws IOException {
        Path folder = LogFiles.folder(logsFolder, partition);
        TopicId topic = TopicIdFile.read(folder);
        if (topic == null) {
            deleteNameless(partition, folder);
            return;
        }
        empty(putAway(partition, topic));
    }

    /** Half of a deletion: what is left of it is to {@link #empty} that folder. */
    public Path putAway(TopicPartition partition, TopicId topic) throws IOException {
        String note = LogFiles.noteName(partition, topic);
        Path away = moveAway(LogFiles.folder(logsFolder, partition), note);
        recoveryPoints.remove(note);
        highWatermarks.remove(note);
        return away;
    }

    /** Of which nothing is noted any more. */
    public void deleteSetAside(Path folder, TopicPartition partition, TopicId topic) throws IOException {
        empty(moveAway(folder, LogFiles.noteName(partition, topic)));
    }

    private Path moveAway(Path folder, String note) throws IOException {
        Path away = logsFolder.resolve(LogFiles.aside(note, SUFFIX));
        if (Files.exists(away)) LogFiles.deleteFiles(away);
        return Files.move(folder, away, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The folder does not say whose it is, or is not there: the notes go first. */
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

    /** Before a log gets a folder: nothing on the disk may say that there was more in it. */
    public synchronized void forget(String noteName) throws IOException {
        Path former = logsFolder.resolve(LogFiles.aside(noteName, SUFFIX));
        if (!Files.exists(former)) return;
        // its deletion may have failed half-way, and what is left would name this log as deleted at the next start
        empty(former);
        forget();
    }

    /** No note is written from here on, so what is not forgotten yet is left to the next start. */
    public synchronized void close() {
        emptied.clear();
    }

    /** Writes the notes down without the logs that are gone, which then need not be remembered. */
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
