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

/** The folder of one log. It holds the records of only one topic id. */
final class LogFolder {

    private LogFolder() {}

    /** Finds or creates the folder. Sets aside the records of an earlier topic with the same name. */
    static Path of(LogResources resources, TopicPartition partition, TopicId topicId) throws IOException {
        Path folder = LogFiles.folder(resources.folder(), partition);
        create(resources, folder, LogFiles.noteName(partition, topicId));
        TopicId found = TopicIdFile.readOrWrite(folder, topicId, resources.force());
        if (!found.equals(topicId)) {
            setAside(resources, partition, folder, found);
            create(resources, folder, LogFiles.noteName(partition, topicId));
            TopicIdFile.readOrWrite(folder, topicId, resources.force());
        }
        return folder;
    }

    private static void create(LogResources resources, Path folder, String noteName) throws IOException {
        if (Files.exists(folder)) return;
        resources.deletedLogs().forget(noteName);
        Files.createDirectory(folder);
        resources.force().folder(resources.folder());
    }

    /** Renames the log of an earlier topic with this name, deleted while the node was down. Its records are kept. */
    static void setAside(LogResources resources, TopicPartition partition, Path folder, TopicId former)
            throws IOException {
        resources.recoveryPoints().removeIf(note -> LogFiles.isNoteOf(partition, note));
        Path aside = StrayLog.unusedFolder(resources.folder(), partition, former);
        Files.move(folder, aside, StandardCopyOption.ATOMIC_MOVE);
        resources.force().folder(resources.folder());
        LogFiles.LOG.warn(
                "{} held records of a former topic of that name; they are kept in {}, which can be removed",
                folder,
                aside);
    }
}
