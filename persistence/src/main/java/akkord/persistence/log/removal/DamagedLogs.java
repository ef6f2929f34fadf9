package akkord.persistence.log.removal;

import akkord.persistence.log.checkpoint.HighWatermarks;
import akkord.persistence.log.checkpoint.RecoveryPoints;
import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps damaged logs, at most one per partition, until their replicas have been copied again from other nodes, since
 * the source node may be lost meanwhile. Thread-safe.
 */
public final class DamagedLogs {

    public static final String SUFFIX = "-damaged";

    private static final Pattern FOLDER = Pattern.compile(".+" + SUFFIX);

    private final Path logsFolder;
    private final RecoveryPoints recoveryPoints;
    private final HighWatermarks highWatermarks;
    private final Force force;
    private final Set<Path> kept = ConcurrentHashMap.newKeySet();

    private DamagedLogs(Path logsFolder, RecoveryPoints recoveryPoints, HighWatermarks highWatermarks, Force force) {
        this.logsFolder = logsFolder;
        this.recoveryPoints = recoveryPoints;
        this.highWatermarks = highWatermarks;
        this.force = force;
    }

    /** Finds the logs that an earlier process set aside. */
    public static DamagedLogs open(
            Path logsFolder, RecoveryPoints recoveryPoints, HighWatermarks highWatermarks, Force force)
            throws IOException {
        DamagedLogs logs = new DamagedLogs(logsFolder, recoveryPoints, highWatermarks, force);
        for (String name : LogFiles.folders(logsFolder, FOLDER)) logs.kept.add(logsFolder.resolve(name));
        return logs;
    }

    private Path aside(TopicPartition partition, TopicId topicId) {
        return logsFolder.resolve(LogFiles.aside(LogFiles.noteName(partition, topicId), SUFFIX));
    }

    public boolean isSetAside(TopicPartition partition, TopicId topicId) {
        return !kept.isEmpty() && kept.contains(aside(partition, topicId));
    }

    /**
     * Renames a damaged log, which must not be open, to make room for a new one. If a log is already set aside, that
     * one stays and the damaged partial copy is deleted, since other replicas have its records. Returns the bytes set
     * aside.
     */
    public synchronized long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        // Remove the checkpoints first, so that after a crash the new log is not checked against the old one's.
        recoveryPoints.removeIf(note -> LogFiles.isNoteOf(partition, note));
        highWatermarks.removeIf(note -> LogFiles.isNoteOf(partition, note));
        recoveryPoints.write();
        highWatermarks.write();
        Path folder = LogFiles.folder(logsFolder, partition);
        Path aside = aside(partition, topicId);
        if (Files.exists(folder)) {
            if (Files.exists(aside)) delete(folder);
            else Files.move(folder, aside, StandardCopyOption.ATOMIC_MOVE);
            force.folder(logsFolder);
        }
        kept.add(aside);
        return bytes(aside);
    }

    /** Deletes the log that is set aside, if any. Returns its size in bytes. */
    public synchronized long drop(TopicPartition partition, TopicId topicId) throws IOException {
        return drop(aside(partition, topicId));
    }

    public synchronized long drop(Path aside) throws IOException {
        long bytes = bytes(aside);
        if (Files.exists(aside)) delete(aside);
        kept.remove(aside);
        return bytes;
    }

    /** Deletes the partition's logs that are set aside, whatever their topic id. */
    public synchronized void dropAll(TopicPartition partition) throws IOException {
        for (Path aside : Set.copyOf(kept)) {
            TopicId topic = TopicIdFile.read(aside);
            if (topic != null && aside.equals(aside(partition, topic))) drop(aside);
        }
    }

    /**
     * Renames the log that is set aside to a stray for the operator, since it may hold the only copy of some records.
     * Returns its path.
     */
    public synchronized Path keep(TopicPartition partition, TopicId topicId) throws IOException {
        Path aside = aside(partition, topicId);
        Path stray = StrayLog.unusedFolder(logsFolder, partition, topicId);
        Files.move(aside, stray, StandardCopyOption.ATOMIC_MOVE);
        force.folder(logsFolder);
        kept.remove(aside);
        return stray;
    }

    private static void delete(Path folder) throws IOException {
        LogFiles.deleteFiles(folder);
        Files.delete(folder);
    }

    private static long bytes(Path folder) throws IOException {
        if (!Files.exists(folder)) return 0;
        long bytes = 0;
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : (Iterable<Path>) files::iterator) bytes += Files.size(file);
        }
        return bytes;
    }
}
