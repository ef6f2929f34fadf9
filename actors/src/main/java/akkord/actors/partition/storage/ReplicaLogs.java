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
     * @throws akkord.protocol.partition.DamagedLogException bytes that were durable once are not what was written
     */
    ReplicaLog open(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException;

    /** Removes the files of a log that is not open, whatever their state; none is fine. */
    void deleteFiles(TopicPartition partition) throws IOException;

    /**
     * Keeps the files of a damaged log that is not open out of the way: the next {@link #open} finds an empty one. What is set aside
     * already stays, and a copy of it that is damaged before it is complete goes. Returns how many bytes are set aside.
     */
    long setAside(TopicPartition partition, TopicId topicId) throws IOException;

    boolean isSetAside(TopicPartition partition, TopicId topicId);

    /** Removes what was set aside. Returns how many bytes that were. */
    long dropSetAside(TopicPartition partition, TopicId topicId) throws IOException;

    /** What was set aside may be all that is left of some records: it stays. Returns where. */
    Path keepSetAside(TopicPartition partition, TopicId topicId) throws IOException;

    /** Begins to look through all logs for damage, in the background. */
    void scrub(ScrubSettings settings, DamageListener findings);

    /** Remembers of every log how far it is safe, so that a restart need not look below that. */
    void checkpoint() throws IOException;

    /** The compaction of each log that is open and whose topic wants it. */
    List<LogCompaction> compacted();

    /** How far its log was known to be committed when that was last written down; 0 if never. */
    long highWatermark(TopicPartition partition);

    /** To be written down with the next {@link #writeHighWatermarks}. */
    void noteHighWatermark(TopicPartition partition, long offset);

    void writeHighWatermarks() throws IOException;
}
