package akkord.sharding.backup;

import akkord.protocol.codec.BatchReader;
import akkord.protocol.config.TopicName;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.DescribeContentsRequest;
import akkord.protocol.grpc.v1.LedLog;
import akkord.protocol.grpc.v1.RestoreAuditEventsRequest;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.backup.cluster.LeaderReads;
import akkord.sharding.backup.cluster.LogEnds;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.OwnLogs;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.ServerRefusedException;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Adds the audit events of a backup to the cluster's audit topic, which has events of its own by then. It skips those that the topic has
 * already, because a restore can be repeated, or go into the cluster that the backup is from.
 */
final class AuditRestore implements StateKind.Import {

    private static final int REQUEST_BYTES = 200 << 10;
    private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

    private final RestoreJob job;
    private final ByteString.Output unsent = ByteString.newOutput();

    AuditRestore(RestoreJob job) {
        this.job = job;
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        BackupTopic topic = job.contents.getTopicsList().stream()
                .filter(StateKind::isAuditLog)
                .findFirst()
                .orElse(null);
        if (topic == null) return;
        if (topic.getPartitionsCount() == 0) leaveOut("the backup has only its name");
        else if (!topic.getLeftOut().isEmpty()) leaveOut(topic.getLeftOut());
        else
            try {
                copy(topic);
            } catch (ServerRefusedException refused) {
                leaveOut(String.valueOf(refused.getMessage()));
            }
    }

    private void leaveOut(String reason) {
        job.leftOut.add("the audit topic " + TopicName.AUDIT_LOG + ": " + reason);
    }

    private void copy(BackupTopic topic) throws IOException, InterruptedException {
        long[] present = hashesOfPresentEvents();
        for (BackupPartition partition : topic.getPartitionsList())
            RecordReplay.read(job.files, topic, partition, (offset, record, codec) -> {
                if (Arrays.binarySearch(present, hash(record.getValue())) >= 0) return;
                record.getValue().writeTo(unsent);
                unsent.write('\n');
                if (unsent.size() >= REQUEST_BYTES) send(topic);
            });
        if (unsent.size() > 0) send(topic);
    }

    private void send(BackupTopic topic) throws IOException, InterruptedException {
        RestoreAuditEventsRequest request = RestoreAuditEventsRequest.newBuilder()
                .setEvents(unsent.toByteString())
                .setRetentionMs(Long.parseLong(
                        topic.getConfigOrDefault("retention.ms", "0").strip()))
                .build();
        unsent.reset();
        Retries.of(() -> job.node.call(BackupsMethods.RESTORE_AUDIT_EVENTS, request));
    }

    /** Reads the topic as a backup does, which needs no ACL on it. The result is sorted. */
    private long[] hashesOfPresentEvents() throws IOException, InterruptedException {
        BackupTopic here = Retries.of(() -> job.node.call(
                        BackupsMethods.DESCRIBE_CONTENTS,
                        DescribeContentsRequest.newBuilder()
                                .setIncludeInternal(true)
                                .build()))
                .getTopicsList()
                .stream()
                .filter(StateKind::isAuditLog)
                .findFirst()
                .orElse(null);
        if (here == null) return new long[0];
        LongStream.Builder hashes = LongStream.builder();
        try (NodeClients nodes = new NodeClients(job.node, job.node::at)) {
            LedLog log = Retries.of(() -> new LogEnds(nodes.running())
                    .of(here.getId(), 0)
                    .orElseThrow(() -> new Retries.NotNowException(TopicName.AUDIT_LOG + " has no leader that serves."))
                    .log());
            BackupPartition partition = BackupPartition.newBuilder()
                    .setEndOffset(log.getHighWatermark())
                    .build();
            BatchSource source = new LeaderReads(nodes, OwnLogs.NONE, "restore", 0);
            for (long offset = log.getStartOffset(); offset < partition.getEndOffset(); ) {
                BatchSource.Batches read = source.read(here, partition, offset);
                BatchReader records = new BatchReader(read.bytes(), DECOMPRESSED_BYTES_MAX);
                long next = Math.max(offset, read.startOffset());
                while (records.next()) {
                    hashes.add(hash(RecordReplay.record(records).getValue()));
                    next = records.offset() + 1;
                }
                if (next <= offset) break;
                offset = next;
            }
        }
        return hashes.build().sorted().toArray();
    }

    private static long hash(ByteString event) {
        return Hashing.sha256().hashBytes(event.asReadOnlyByteBuffer()).asLong();
    }
}
