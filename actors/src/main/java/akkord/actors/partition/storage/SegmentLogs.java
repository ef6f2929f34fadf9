package akkord.actors.partition.storage;

import akkord.persistence.folders.FolderCheck;
import akkord.persistence.folders.NodeLogs;
import akkord.persistence.folders.PlacedLog;
import akkord.persistence.log.DamageListener;
import akkord.persistence.log.LogCompaction;
import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.ScrubSettings;
import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The logs in a node's folders. */
public record SegmentLogs(NodeLogs logs) implements ReplicaLogs {

    /** For a node with a single folder. */
    public SegmentLogs(LogEnvironment environment) {
        this(NodeLogs.of(environment));
    }

    @Override
    public ReplicaLog open(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException {
        return new SegmentLog(logs.open(partition, topicId, settings));
    }

    @Override
    public void deleteFiles(TopicPartition partition) throws IOException {
        logs.deleteFiles(partition);
    }

    @Override
    public long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        return logs.setAside(partition, topicId);
    }

    @Override
    public boolean isSetAside(TopicPartition partition, TopicId topicId) {
        return logs.isSetAside(partition, topicId);
    }

    @Override
    public long dropSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        return logs.dropSetAside(partition, topicId);
    }

    @Override
    public Path keepSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        return logs.keepSetAside(partition, topicId);
    }

    @Override
    public void scrub(ScrubSettings settings, DamageListener findings) {
        logs.scrub(settings, findings);
    }

    @Override
    public void checkpoint() throws IOException {
        logs.checkpoint();
    }

    @Override
    public List<LogCompaction> compacted() {
        return logs.compacted();
    }

    @Override
    public long highWatermark(TopicPartition partition) {
        return logs.highWatermark(partition);
    }

    @Override
    public void noteHighWatermark(TopicPartition partition, long offset) {
        logs.noteHighWatermark(partition, offset);
    }

    @Override
    public void writeHighWatermarks() throws IOException {
        logs.writeHighWatermarks();
    }

    private record SegmentLog(PlacedLog placed) implements ReplicaLog {

        @Override
        public Path folder() {
            return placed.log().folder();
        }

        @Override
        public LogReader reader() {
            return placed.log().reader();
        }

        @Override
        public ProducerTable producers() {
            return placed.log().producers();
        }

        @Override
        public void checkpointProducers() {
            placed.log().checkpointProducers();
        }

        @Override
        public long logStartOffset() {
            return placed.log().logStartOffset();
        }

        @Override
        public long logEndOffset() {
            return placed.log().logEndOffset();
        }

        @Override
        public long flushedOffset() {
            return placed.log().flushedOffset();
        }

        @Override
        public long append(ByteBuffer[] batches, int leaderEpoch) throws IOException {
            try {
                return placed.log().append(batches, leaderEpoch);
            } catch (IOException trouble) {
                placed.couldNotBeWritten();
                throw trouble;
            }
        }

        @Override
        public int lastEpoch() {
            return placed.log().latestEpoch();
        }

        @Override
        public long truncateTo(long offset) throws IOException {
            return placed.log().truncateTo(offset);
        }

        @Override
        public void restartAt(long offset) throws IOException {
            placed.log().truncateFullyAndStartAt(offset);
        }

        @Override
        public CompletionStage<Long> flush(long upToOffset) {
            return placed.log().flush(upToOffset);
        }

        @Override
        public CompletionStage<IOException> failure() {
            return placed.failure();
        }

        @Override
        public long advanceLogStart(long offset) throws IOException {
            return placed.log().advanceLogStart(offset);
        }

        @Override
        public void roll() throws IOException {
            placed.log().roll();
        }

        @Override
        public int clean(long nowMillis, long highWatermark) throws IOException {
            return placed.log().clean(nowMillis, highWatermark);
        }

        @Override
        public CompactionProgress compactionProgress() {
            return placed.log().compaction().progress();
        }

        @Override
        public boolean hasSpaceFor(long bytes) {
            return FolderCheck.hasSpaceFor(placed.log().folder(), bytes);
        }

        @Override
        public void updateSettings(TopicSettings settings) {
            placed.updateSettings(settings);
        }

        @Override
        public void moveTo(Path folder, Runnable ownersTurn) throws IOException {
            placed.moveTo(folder, ownersTurn);
        }

        @Override
        public PlacedLog.Outcome moveOn() throws IOException {
            return placed.moveOn();
        }

        @Override
        public void close() throws IOException {
            placed.close();
        }

        @Override
        public void delete() throws IOException {
            placed.delete();
        }
    }
}
