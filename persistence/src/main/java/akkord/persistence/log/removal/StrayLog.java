package akkord.persistence.log.removal;

import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A log that has not been opened since the node started.
 *
 * @param topic its topic id; null if the folder has none
 * @param lastEpoch the highest leader epoch in its checkpoint; -1 if none
 * @param lastEpochStart the first offset of that epoch
 * @param setAside whether it was renamed, because a new topic took its name or because it was damaged
 */
public record StrayLog(
        Path folder,
        TopicPartition partition,
        @Nullable TopicId topic,
        int lastEpoch,
        long lastEpochStart,
        boolean setAside) {

    /** The suffix of a log whose topic was recreated, or whose records may exist nowhere else. */
    static final String SET_ASIDE_SUFFIX = "-stray";

    /** Matches a partition's folder, or one that is set aside. */
    public static final Pattern FOLDER = Pattern.compile("(.+)-(\\d{1,9})(\\.[A-Za-z0-9_-]{22}(?:\\.\\d+)?(?:"
            + SET_ASIDE_SUFFIX + "|" + DamagedLogs.SUFFIX + "))?");

    /** Returns an unused path for setting a log of the partition aside. */
    public static Path unusedFolder(Path logsFolder, TopicPartition partition, TopicId topic) {
        for (int number = 1; ; number++) {
            String suffix = (number == 1 ? "" : "." + number) + SET_ASIDE_SUFFIX;
            Path folder = logsFolder.resolve(LogFiles.aside(LogFiles.noteName(partition, topic), suffix));
            if (!Files.exists(folder)) return folder;
        }
    }

    /** @param folder whose name {@link #FOLDER} matches */
    public static StrayLog in(Path folder) throws IOException {
        Matcher name = FOLDER.matcher(folder.getFileName().toString());
        if (!name.matches()) throw new IllegalArgumentException("no log's folder: " + folder);
        TopicPartition partition = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
        EpochCheckpoint epochs = EpochCheckpoint.read(folder, Force.DISK);
        int lastEpoch = epochs == null ? -1 : epochs.latestEpoch();
        return new StrayLog(
                folder,
                partition,
                TopicIdFile.read(folder),
                lastEpoch,
                epochs == null ? -1 : epochs.latestEpochStart(),
                name.group(3) != null);
    }
}
