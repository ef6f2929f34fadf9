package akkord.persistence.log;

import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The folder of one log, which holds one topic's records and no other's. */
final class LogFolder {

    private LogFolder() {}

    /** Finds or makes it. Records of a former topic of that name go out of the way. */
    static Path of(LogEnvironment environment, TopicPartition partition, TopicId topicId) throws IOException {
        Path folder = LogFiles.folder(environment.folder(), partition);
        create(environment, folder, LogFiles.noteName(partition, topicId));
        TopicId found = TopicIdFile.readOrWrite(folder, topicId, environment.force());
        if (!found.equals(topicId)) {
            setAside(environment, partition, folder, found);
            create(environment, folder, LogFiles.noteName(partition, topicId));
            TopicIdFile.readOrWrite(folder, topicId, environment.force());
        }
        return folder;
    }

    private static void create(LogEnvironment environment, Path folder, String noteName) throws IOException {
        if (Files.exists(folder)) return;
        environment.deletedLogs().forget(noteName);
        Files.createDirectory(folder);
        environment.force().folder(environment.folder());
    }

    /** A topic of this name was deleted while the node was away. Its records are kept, out of the way of the new one. */
    static void setAside(LogEnvironment environment, TopicPartition partition, Path folder, TopicId former)
            throws IOException {
        environment.recoveryPoints().removeIf(note -> LogFiles.isNoteOf(partition, note));
        Path aside = StrayLog.unusedFolder(environment.folder(), partition, former);
        Files.move(folder, aside, StandardCopyOption.ATOMIC_MOVE);
        environment.force().folder(environment.folder());
        LogFiles.LOG.warn(
                "{} held records of a former topic of that name; they are kept in {}, which can be removed",
                folder,
                aside);
    }
}
