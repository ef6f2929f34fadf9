package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.LedLog;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.backup.cluster.LeaderReads;
import akkord.sharding.backup.cluster.LogEnds;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.OwnLogs;
import akkord.sharding.backup.cluster.Retries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The end of a partition that an interrupted restore has written to. A restore appends nothing after another client's record, so the
 * partition is a part of the backup if its last batch is.
 *
 * @param lastBatch empty if there is nothing to compare
 */
record RestoredEnd(long offset, ByteBuffer lastBatch) {
    static final RestoredEnd EMPTY = new RestoredEnd(0, ByteBuffer.allocate(0));

    /** The partition has all its records, and clients may have added more. */
    static final RestoredEnd COMPLETE = new RestoredEnd(Long.MAX_VALUE, ByteBuffer.allocate(0));

    /** Returns the end of each partition of a topic of the target cluster. */
    static List<RestoredEnd> read(NodeClients nodes, TopicDescription topic) throws IOException, InterruptedException {
        List<LedLog> logs = Retries.of(() -> {
            LogEnds leaders = new LogEnds(nodes.running());
            return IntStream.range(0, topic.getPartitionsCount())
                    .mapToObj(partition -> leaders.of(topic.getId(), partition)
                            .orElseThrow(() -> new Retries.NotNowException(
                                    topic.getName() + "-" + partition + " has no leader that serves."))
                            .log())
                    .toList();
        });
        BatchSource source = new LeaderReads(nodes, OwnLogs.NONE, "restore", 0);
        BackupTopic here = BackupTopic.newBuilder().setId(topic.getId()).build();
        List<RestoredEnd> ends = new ArrayList<>();
        for (LedLog log : logs) {
            long end = log.getHighWatermark();
            BackupPartition partition = BackupPartition.newBuilder()
                    .setPartition(log.getPartition())
                    .setEndOffset(end)
                    .build();
            ends.add(new RestoredEnd(
                    end,
                    end > log.getStartOffset()
                            ? source.read(here, partition, end - 1).bytes()
                            : EMPTY.lastBatch()));
        }
        return ends;
    }

    /** Whether the partition ends with records, which must be those of the backup. A gap is an empty batch. */
    boolean needsCheck() {
        return lastBatch.hasRemaining() && RecordBatch.recordCount(lastBatch, 0) > 0;
    }

    /** Whether the partition ends with the records of this batch. */
    boolean endsWith(ByteBuffer batch) {
        return needsCheck()
                && RecordBatch.lastOffset(batch, 0) + 1 == offset
                && records(batch).equals(records(lastBatch));
    }

    private static ByteBuffer records(ByteBuffer batch) {
        return batch.slice(RecordBatch.HEADER_BYTES, RecordBatch.sizeInBytes(batch, 0) - RecordBatch.HEADER_BYTES);
    }

    static BackupException foreignRecords(BackupTopic topic, BackupPartition partition) {
        return new BackupException(
                "Another client has written to " + topic.getName() + "-" + partition.getPartition()
                        + " during the restore: stop its producers, save those records if you need them, and delete that topic.");
    }
}
