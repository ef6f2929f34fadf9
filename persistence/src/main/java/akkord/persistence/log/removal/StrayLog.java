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
 * A log that nobody has opened since the node started.
 *
 * @param topic whose records it holds; null: it does not say
 * @param lastEpoch the highest leader epoch that is noted of it, -1 for none
 * @param setAside whether another log is where it was: another topic has its name by now, or it was damaged
 */
public record StrayLog(
        Path folder, TopicPartition partition, @Nullable TopicId topic, int lastEpoch, boolean setAside) {

    /** Of the folder of a former topic whose name another topic has now, or of records that may be nowhere else. */
    static final String SET_ASIDE_SUFFIX = "-stray";

    /** Of a partition, or set aside. */
    public static final Pattern FOLDER = Pattern.compile("(.+)-(\\d{1,9})(\\.[A-Za-z0-9_-]{22}(?:\\.\\d+)?(?:"
            + SET_ASIDE_SUFFIX + "|" + DamagedLogs.SUFFIX + "))?");

    /** Where a log of the partition can be kept, beside those that are kept already. */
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
        return new StrayLog(folder, partition, TopicIdFile.read(folder), lastEpoch, name.group(3) != null);
    }
}
