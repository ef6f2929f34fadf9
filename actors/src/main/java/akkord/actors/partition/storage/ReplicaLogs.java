package akkord.actors.partition.storage;

import akkord.persistence.log.DamageListener;
import akkord.persistence.log.LogCompaction;
import akkord.persistence.log.ScrubSettings;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The segment logs of this node. */
public interface ReplicaLogs {

    /**
     * Opens or creates a log, recovering what a crash has left.
     *
     * @throws akkord.protocol.partition.DamagedLogException if bytes that were durable once are not what was written
     */
    ReplicaLog open(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException;

    /** Deletes the files of a closed log, whatever their state. Does nothing if there are none. */
    void deleteFiles(TopicPartition partition) throws IOException;

    /**
     * Moves the files of a closed, damaged log aside, so that the next {@link #open} finds an empty log. If a log is
     * already set aside, it stays, and its incomplete, damaged copy is deleted. Returns the number of bytes set aside.
     */
    long setAside(TopicPartition partition, TopicId topicId) throws IOException;

    boolean isSetAside(TopicPartition partition, TopicId topicId);

    /** Deletes the log that was set aside. Returns its size in bytes. */
    long dropSetAside(TopicPartition partition, TopicId topicId) throws IOException;

    /** Keeps the log that was set aside for good, since it may hold the only copy of some records. Returns its path. */
    Path keepSetAside(TopicPartition partition, TopicId topicId) throws IOException;

    /** Starts scanning all logs for damage in the background. */
    void scrub(ScrubSettings settings, DamageListener findings);

    /** Checkpoints every log's recovery point, below which a restart need not check it. */
    void checkpoint() throws IOException;

    /** The compaction of each log that is open and whose topic wants it. */
    List<LogCompaction> compacted();

    /** The partition's last checkpointed high watermark; 0 if there is none. */
    long highWatermark(TopicPartition partition);

    /** Stores the offset for the next {@link #writeHighWatermarks}. */
    void noteHighWatermark(TopicPartition partition, long offset);

    void writeHighWatermarks() throws IOException;
}
