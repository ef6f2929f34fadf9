package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads batches from the current leader of their partition. Thread-safe. */
public final class LeaderReads implements BatchSource {

    private final NodeClients cluster;
    private final OwnLogs own;
    private final String backupId;
    private final int batchBytesMax;

    /** The cached leaders; null when they must be requested from the nodes. */
    private volatile @Nullable LogEnds known;

    public LeaderReads(NodeClients cluster, OwnLogs own, String backupId, int batchBytesMax) {
        this.own = own;
        this.batchBytesMax = batchBytesMax;
        this.cluster = cluster;
        this.backupId = backupId;
    }

    @Override
    public BatchSource.Batches read(BackupTopic topic, BackupPartition partition, long offset)
            throws IOException, InterruptedException {
        ReadBatchesRequest request = ReadBatchesRequest.newBuilder()
                .setBackupId(backupId)
                .setTopicId(topic.getId())
                .setPartition(partition.getPartition())
                .setOffset(offset)
                .setBytesMax(batchBytesMax)
                .setBelow(partition.getEndOffset())
                .build();
        return Retries.of(() -> {
            try {
                AkkordClient node = leader(request);
                ReadBatchesResponse read = own.read(node.server(), request).orElse(null);
                if (read == null) read = node.call(BackupsMethods.READ_BATCHES, request);
                if (read.getTooLarge())
                    throw new BatchSource.TooLargeException(
                            "it has a batch of more than " + batchBytesMax + " bytes, which needs a larger heap");
                return new BatchSource.Batches(
                        node.server(),
                        read.getStartOffset(),
                        read.getBatches().asReadOnlyByteBuffer().slice());
            } catch (ServerRefusedException refused) {
                known = null;
                throw refused;
            }
        });
    }

    /** The partition's leader. Without a leader, any node, whose error response gives the reason. */
    private synchronized AkkordClient leader(ReadBatchesRequest request) throws InterruptedException {
        LogEnds ends = known;
        if (ends == null) {
            ends = new LogEnds(cluster.running());
            known = ends;
        }
        Optional<LogEnds.Leader> leader = ends.of(request.getTopicId(), request.getPartition());
        return leader.isPresent() ? leader.get().node() : cluster.running().get(0);
    }
}
