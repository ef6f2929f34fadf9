package akkord.protocol.partition;

import akkord.protocol.domain.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The folders in which a node keeps the logs of its replicas. Any thread. */
public interface LogFolders {

    /** The first is the node's own; there is always one. */
    List<Folder> all();

    /** In which of them the replica's log is; null: it has none here, or not yet. */
    @Nullable
    Path of(TopicPartition partition);

    /** Logs on their way to another folder. */
    List<Move> moves();

    /** Sets the folder for a log that the node does not have yet. The choice is lost when the node stops. */
    void prefer(TopicPartition partition, Path folder);

    /** @param failure why it cannot be used; null: it can */
    record Folder(Path path, @Nullable String failure) {}

    /**
     * A log that is being copied to another folder.
     *
     * @param to the target folder
     * @param bytes the bytes copied so far
     * @param endOffset the offset below which the log is copied
     */
    record Move(TopicPartition partition, Path to, long bytes, long endOffset) {}

    /** A node with a single folder. */
    static LogFolders only(Path folder) {
        return new LogFolders() {
            @Override
            public List<Folder> all() {
                return List.of(new Folder(folder, null));
            }

            @Override
            public Path of(TopicPartition partition) {
                return folder;
            }

            @Override
            public List<Move> moves() {
                return List.of();
            }

            @Override
            public void prefer(TopicPartition partition, Path preferred) {}
        };
    }
}
