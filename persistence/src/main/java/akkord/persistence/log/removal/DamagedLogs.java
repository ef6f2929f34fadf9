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
 * Logs that were damaged, while they are copied anew from other nodes. What a log has had is kept beside it until the copy is
 * complete, one of each partition: the node it is copied from may be lost meanwhile. Any thread.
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

    /** With what an earlier run has set aside. */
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
     * Makes room for a new log where a damaged one is, which must not be open. What is set aside already stays, and a copy of it that
     * is damaged before it is complete goes: others have all of that. Returns how many bytes are set aside.
     */
    public synchronized long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        // first: a new log must not be held to what this one has had, whenever the node ends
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

    /** Removes what is set aside, if there is something. Returns how many bytes that were. */
    public synchronized long drop(TopicPartition partition, TopicId topicId) throws IOException {
        return drop(aside(partition, topicId));
    }

    public synchronized long drop(Path aside) throws IOException {
        long bytes = bytes(aside);
        if (Files.exists(aside)) delete(aside);
        kept.remove(aside);
        return bytes;
    }

    /** Of whatever topic had that name. */
    public synchronized void dropAll(TopicPartition partition) throws IOException {
        for (Path aside : Set.copyOf(kept)) {
            TopicId topic = TopicIdFile.read(aside);
            if (topic != null && aside.equals(aside(partition, topic))) drop(aside);
        }
    }

    /**
     * What is set aside may be all that is left of some records: it is kept for a person to decide about. Returns where it is.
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
