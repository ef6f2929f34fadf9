package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.Force;
import akkord.protocol.domain.TopicId;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code partition.metadata}: whose records a folder holds, so that a topic made anew never takes them for its own. */
public final class TopicIdFile {

    static final String FILE = "partition.metadata";
    private static final String KEY = "topic_id: ";

    private TopicIdFile() {}

    /**
     * Notes the topic in a folder that has no note yet. Answers the id of the topic whose records are there, which
     * may be another one.
     *
     * @throws DamagedLogException the note cannot be read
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

    /** Null when the folder does not say it. */
    public static @Nullable TopicId read(Path folder) throws IOException {
        return parse(CheckedText.read(folder.resolve(FILE)).lines());
    }

    private static @Nullable TopicId parse(@Nullable List<String> lines) {
        if (lines == null || lines.size() < 2 || !lines.get(1).startsWith(KEY)) return null;
        return TopicId.parse(lines.get(1).substring(KEY.length()));
    }
}
