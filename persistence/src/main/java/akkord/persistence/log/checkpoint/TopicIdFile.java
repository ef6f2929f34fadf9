package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.Force;
import akkord.protocol.domain.TopicId;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code partition.metadata}, which holds a log's topic id, so that a recreated topic never adopts old
 * records.
 */
public final class TopicIdFile {

    static final String FILE = "partition.metadata";
    private static final String KEY = "topic_id: ";

    private TopicIdFile() {}

    /**
     * Writes the topic id if the folder has none yet. Returns the folder's topic id, which may differ from {@code
     * topicId}.
     *
     * @throws DamagedLogException if the file cannot be read
     */
    public static TopicId readOrWrite(Path folder, TopicId topicId, Force force) throws IOException {
        Path file = folder.resolve(FILE);
        CheckedText.Content content = CheckedText.read(file);
        List<String> lines = content.lines();
        if (!content.present()) {
            CheckedText.write(file, List.of("version: 1", KEY + topicId), force);
            return topicId;
        }
        TopicId found = parse(lines);
        if (found == null)
            throw new DamagedLogException(
                    file,
                    0,
                    "it should name the topic id, which is " + topicId
                            + "; if the folder's records are that topic's, remove this file");
        return found;
    }

    /** Null if the file is missing or damaged. */
    public static @Nullable TopicId read(Path folder) throws IOException {
        return parse(CheckedText.read(folder.resolve(FILE)).lines());
    }

    private static @Nullable TopicId parse(@Nullable List<String> lines) {
        if (lines == null || lines.size() < 2 || !lines.get(1).startsWith(KEY)) return null;
        return TopicId.parse(lines.get(1).substring(KEY.length()));
    }
}
