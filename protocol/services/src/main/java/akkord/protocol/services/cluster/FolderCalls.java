package akkord.protocol.services.cluster;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.DescribeFoldersResponse;
import akkord.protocol.grpc.v1.FolderDescription;
import akkord.protocol.grpc.v1.FolderReplica;
import akkord.protocol.grpc.v1.FolderUsage;
import akkord.protocol.grpc.v1.MoveReplicaRequest;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.partition.LogFolders.Folder;
import akkord.protocol.partition.LogFolders.Move;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionCommand.MoveLog;
import akkord.protocol.partition.PartitionView;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes this node's folders and moves replicas between them. */
public final class FolderCalls {

    private static final Comparator<FolderReplica> BY_NAME =
            Comparator.comparing(FolderReplica::getTopic).thenComparingInt(FolderReplica::getPartition);

    private final ClusterContext context;

    public FolderCalls(ClusterContext context) {
        this.context = context;
    }

    DescribeFoldersResponse describe() {
        LogFolders folders = context.folders();
        Map<Path, FolderDescription.Builder> described = new LinkedHashMap<>();
        for (Folder folder : folders.all()) described.put(folder.path(), disk(folder));
        context.partitions().all().stream().map(LocalPartition::view).forEach(view -> {
            FolderDescription.Builder folder = described.get(folders.of(view.partition()));
            if (folder != null) folder.addReplicas(replica(view));
        });
        for (Move move : folders.moves()) {
            FolderDescription.Builder folder = described.get(move.to());
            if (folder != null) folder.addReplicas(copy(move));
        }
        DescribeFoldersResponse.Builder response = DescribeFoldersResponse.newBuilder();
        described.values().forEach(folder -> {
            var sorted = folder.getReplicasList().stream().sorted(BY_NAME).toList();
            response.addFolders(folder.clearReplicas().addAllReplicas(sorted));
        });
        return response.build();
    }

    private static FolderDescription.Builder disk(Folder folder) {
        FolderDescription.Builder described =
                FolderDescription.newBuilder().setPath(folder.path().toString());
        String failure = folder.failure();
        if (failure != null) return described.setFailure(failure);
        try {
            FileStore disk = Files.getFileStore(folder.path());
            return described.setTotalBytes(disk.getTotalSpace()).setUsableBytes(disk.getUsableSpace());
        } catch (IOException unreadable) {
            return described.setFailure(String.valueOf(unreadable.getMessage()));
        }
    }

    private static FolderReplica.Builder replica(PartitionView view) {
        LogReader log = view.log();
        return FolderReplica.newBuilder()
                .setTopic(view.partition().topic())
                .setPartition(view.partition().partition())
                .setBytes(log == null ? 0 : log.sizeBytes())
                .setLag(Math.max(0, view.highWatermark() - view.logEndOffset()));
    }

    private FolderReplica.Builder copy(Move move) {
        LocalPartition replica = context.partitions().find(move.partition());
        long end = replica == null ? move.endOffset() : replica.view().logEndOffset();
        return FolderReplica.newBuilder()
                .setTopic(move.partition().topic())
                .setPartition(move.partition().partition())
                .setBytes(move.bytes())
                .setArriving(true)
                .setLag(Math.max(0, end - move.endOffset()));
    }

    /** @throws RefusedException if there is no such folder or replica here, or it cannot be used */
    void move(MoveReplicaRequest wanted) {
        Folder folder = context.folders().all().stream()
                .filter(one -> one.path().toString().equals(wanted.getFolder()))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.INVALID_REQUEST,
                        "node " + context.nodeId() + " has no folder " + wanted.getFolder() + ", but "
                                + context.folders().all().stream()
                                        .map(Folder::path)
                                        .toList()));
        if (folder.failure() != null)
            throw new RefusedException(
                    ErrorCode.KAFKA_STORAGE_ERROR, folder.path() + " cannot be used: " + folder.failure());
        TopicPartition partition = new TopicPartition(wanted.getTopic(), wanted.getPartition());
        LocalPartition replica = context.partitions().find(partition);
        if (replica == null)
            throw new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "node " + context.nodeId() + " has no replica of " + partition);
        var why = replica.view().offlineReason();
        if (why != null) throw new RefusedException(why);
        replica.actor().tell(new MoveLog(folder.path()));
    }

    /** The disk usage of each folder, without its replicas. */
    public List<FolderUsage> disks() {
        return context.folders().all().stream()
                .map(FolderCalls::disk)
                .map(disk -> FolderUsage.newBuilder()
                        .setPath(disk.getPath())
                        .setFailure(disk.getFailure())
                        .setTotalBytes(disk.getTotalBytes())
                        .setUsableBytes(disk.getUsableBytes())
                        .build())
                .toList();
    }
}
