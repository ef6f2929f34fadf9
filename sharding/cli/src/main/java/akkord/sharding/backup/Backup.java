package akkord.sharding.backup;

import akkord.protocol.config.TopicName;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.backup.cluster.ConsistentCut;
import akkord.sharding.backup.cluster.LeaderReads;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.NodeHolds;
import akkord.sharding.backup.cluster.OwnLogs;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.backup.cluster.TopicSelection;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes one backup: finds a consistent cut, copies the records up to it, and writes the manifest. */
public final class Backup {

    private static final int ATTEMPTS = 3;

    private final BackupFolder folder;
    private final @Nullable BackupFolder since;
    private final BackupListener listener;

    public Backup(BackupFolder folder, BackupListener listener) {
        this(folder, null, listener);
    }

    /** @param since an earlier backup, whose records are not read from the cluster again; null for a full backup */
    public Backup(BackupFolder folder, @Nullable BackupFolder since, BackupListener listener) {
        this.since = since;
        this.folder = folder;
        this.listener = listener;
    }

    /**
     * @param node a client of any node of the cluster
     * @param connect opens a connection to another node
     * @param topics the topics to copy; if empty, all topics and the cluster's settings
     */
    public BackupContents take(AkkordClient node, Function<ServerAddress, AkkordClient> connect, Set<String> topics)
            throws IOException, InterruptedException {
        folder.checkUnused();
        EarlierBackup earlier = since == null ? null : new EarlierBackup(since);
        FolderDestination destination = new FolderDestination(folder, earlier, listener);
        try (NodeClients cluster = new NodeClients(node, connect)) {
            BackupContents contents = takeAgainIfHoldIsLost(cluster, topics, destination);
            remarkOnMirrors(cluster, destination.topicsWithCopiedMarkers());
            if (contents.getTopicsList().stream()
                    .anyMatch(topic -> StateKind.isAuditLog(topic) && topic.getPartitionsCount() == 0))
                listener.remark("the audit topic " + TopicName.AUDIT_LOG
                        + " is left out: upgrade all nodes to have it in backups");
            return contents;
        }
    }

    /** A node that has started since the cut has no hold on its compaction, and refuses to read compacted topics. Those are copied first. */
    private BackupContents takeAgainIfHoldIsLost(NodeClients cluster, Set<String> topics, FolderDestination destination)
            throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return take(cluster, OwnLogs.NONE, topics, destination, listener);
            } catch (BackupException failed) {
                boolean isHoldLost = failed.getCause() instanceof ServerRefusedException refused
                        && refused.code() == Status.Code.FAILED_PRECONDITION;
                if (!isHoldLost || attempt == ATTEMPTS) throw failed;
                listener.remark("a node may have compacted since the backup began, so it begins again");
                folder.deleteRecords();
            }
        }
    }

    /** Writes every {@link StateKind} to the destination, and returns the manifest. */
    public static BackupContents take(
            NodeClients cluster,
            OwnLogs own,
            Set<String> topics,
            BackupDestination destination,
            BackupListener listener)
            throws IOException, InterruptedException {
        try (NodeHolds holds = new NodeHolds()) {
            // fail fast on a wrong address, before any retries
            cluster.running();
            BackupContents moment = new ConsistentCut(cluster, holds).take(topics);
            holds.keepHoldingCompaction();
            BackupContents cut = destination.begin(moment);
            BatchSource source = new LeaderReads(cluster, own, holds.backupId(), destination.batchBytesMax());
            List<BackupTopic> copied = copyAll(
                    source,
                    destination,
                    cut.getTopicsList().stream()
                            .filter(BackupTopic::getCompacted)
                            .toList());
            holds.releaseAll();
            copied.addAll(copyAll(
                    source,
                    destination,
                    cut.getTopicsList().stream()
                            .filter(topic -> !topic.getCompacted())
                            .toList()));
            StateExport export =
                    new StateExport(cluster, destination, TopicSelection.withTopics(cut, copied).toBuilder(), listener);
            for (StateKind kind : StateKind.values())
                if (topics.isEmpty() || kind == StateKind.SCHEMAS) kind.export(export);
            BackupContents contents = export.contents().build();
            destination.finish(contents);
            return contents;
        }
    }

    /** The source's coordinators end these transactions, and markers do not say which belong together, so no cut can keep them whole. */
    private void remarkOnMirrors(NodeClients cluster, Set<String> topics) throws IOException, InterruptedException {
        if (topics.isEmpty()) return;
        AkkordClient node = Retries.of(cluster::running).get(0);
        for (MirrorSummary mirror : node.call(MirrorsMethods.LIST, ListMirrorsRequest.getDefaultInstance())
                .getMirrorsList()) {
            DescribeMirrorRequest request =
                    DescribeMirrorRequest.newBuilder().setName(mirror.getName()).build();
            if (node.call(MirrorsMethods.DESCRIBE, request).getPartitionsList().stream()
                    .anyMatch(partition -> topics.contains(partition.getTopic())))
                listener.remark("mirror " + mirror.getName()
                        + " copies each partition by itself, so the backup may have its latest transactions in only some"
                        + " of their partitions; back up the source to get them whole");
        }
    }

    private static List<BackupTopic> copyAll(
            BatchSource source, BackupDestination destination, List<BackupTopic> topics)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(destination.partitionsAtATime());
        try {
            List<List<Future<BackupPartition>>> begun = topics.stream()
                    .map(topic -> topic.getPartitionsList().stream()
                            .map(partition -> threads.submit(() -> destination.copy(source, topic, partition)))
                            .toList())
                    .toList();
            List<BackupTopic> copied = new ArrayList<>();
            List<BackupTopic> deleted = new ArrayList<>();
            for (int at = 0; at < topics.size(); at++) {
                BackupTopic topic = topics.get(at);
                BackupTopic.Builder whole = topic.toBuilder().clearPartitions();
                for (Future<BackupPartition> partition : begun.get(at))
                    await(partition).ifPresent(whole::addPartitions);
                if (whole.getPartitionsCount() == topic.getPartitionsCount()) copied.add(whole.build());
                else deleted.add(topic);
            }
            for (BackupTopic topic : deleted) destination.discard(topic);
            return copied;
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    /** Empty if the partition's topic was deleted. */
    private static Optional<BackupPartition> await(Future<BackupPartition> copy)
            throws BackupException, InterruptedException {
        try {
            return Optional.of(copy.get());
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            if (cause instanceof ServerRefusedException refused && refused.code() == Status.Code.NOT_FOUND)
                return Optional.empty();
            throw new BackupException("The backup is not finished: " + cause.getMessage(), cause);
        }
    }
}
