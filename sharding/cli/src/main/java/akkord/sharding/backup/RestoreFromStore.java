package akkord.sharding.backup;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CutStoredTopicsRequest;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.ListSnapshotsRequest;
import akkord.protocol.grpc.v1.ListStoredTopicsRequest;
import akkord.protocol.grpc.v1.ListStoredTopicsResponse;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.RestoreStoredPartitionRequest;
import akkord.protocol.grpc.v1.RestoredPartition;
import akkord.protocol.grpc.v1.StoredCut;
import akkord.protocol.grpc.v1.StoredTopic;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.LogEnds;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;

/**
 * Restores tiered topics from the object store into a running cluster, with their offsets. A topic refuses records until its
 * leaders continue after the restored ones. Existing topics and the source's objects are never changed.
 */
public final class RestoreFromStore {

    private static final String SIZE_LIMIT = "max.message.bytes";
    private static final String TIERED = "remote.storage.enable";

    private static final int PARTITIONS_AT_A_TIME = 12;
    private static final int PROGRESS_MILLIS = 500;

    /** The node reads all indexes in one call. */
    private static final Duration LONG_CALL = Duration.ofHours(24);

    private final AkkordClient node;
    private final List<String> unreadableFolders = new ArrayList<>();

    private String sourceClusterId = "";
    private boolean hasSnapshot;

    /** The topics that an interrupted restore has created. */
    private final Set<String> begun = new HashSet<>();

    /** The names of all topics to restore, also of those that {@code --existing-topics} keeps. */
    private List<String> wanted = List.of();

    private boolean isCopied;

    /** One restored partition. */
    public record Result(String topic, int partition, RestoredPartition restored) {}

    public RestoreFromStore(AkkordClient node) {
        this.node = node;
    }

    /**
     * The topics to restore, by name.
     *
     * @param clusterId the source; empty if the store has only one other cluster
     * @param names empty for all topics
     */
    public List<StoredTopic> find(String clusterId, Set<String> names) throws IOException, InterruptedException {
        String own = node.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance())
                .getClusterId();
        ListStoredTopicsRequest request =
                ListStoredTopicsRequest.newBuilder().setClusterId(clusterId).build();
        Map<String, Map<String, StoredTopic>> clusters = new TreeMap<>();
        ListStoredTopicsResponse listed =
                Retries.of(() -> node.call(BackupsMethods.LIST_STORED_TOPICS, request, LONG_CALL));
        for (StoredTopic topic : listed.getTopicsList())
            // A deleted topic whose objects are not removed yet may have the name of a later one.
            clusters.computeIfAbsent(topic.getClusterId(), first -> new TreeMap<>())
                    .merge(
                            topic.getName(),
                            topic,
                            (one, other) -> one.getCompleteUntilMs() >= other.getCompleteUntilMs() ? one : other);
        List<String> withSnapshot = clustersWithSnapshot();
        for (String id : withSnapshot)
            if (clusterId.isEmpty() || id.equals(clusterId)) clusters.putIfAbsent(id, Map.of());
        if (clusterId.isEmpty()) clusters.remove(own);
        if (clusters.isEmpty())
            throw new BackupException("The store has no topics of "
                    + (clusterId.isEmpty() ? "another cluster." : "the cluster " + clusterId + "."));
        if (clusters.size() > 1)
            throw new BackupException("The store has topics of several clusters; choose one with --cluster-id: "
                    + clusters.entrySet().stream()
                            .map(one -> one.getKey() + " ("
                                    + Restore.named(one.getValue().keySet()) + ")")
                            .collect(Collectors.joining(", "))
                    + ".");
        Map<String, StoredTopic> topics = clusters.values().iterator().next();
        sourceClusterId = clusters.keySet().iterator().next();
        hasSnapshot = withSnapshot.contains(sourceClusterId);
        for (String folder : listed.getUnreadableFoldersList())
            if (names.isEmpty() && clusters.containsKey(folder.split("/", -1)[0])) unreadableFolders.add(folder);
        for (String name : names)
            if (!hasSnapshot && !topics.containsKey(name))
                throw new BackupException(
                        "The store has no topic " + name + "; it has " + Restore.named(topics.keySet()) + ".");
        return topics.values().stream()
                .filter(topic -> names.isEmpty() || names.contains(topic.getName()))
                .toList();
    }

    private List<String> clustersWithSnapshot() throws IOException, InterruptedException {
        return Retries.of(() -> node.call(BackupsMethods.LIST_SNAPSHOTS, ListSnapshotsRequest.getDefaultInstance()))
                .getClusterIdsList();
    }

    /** After {@link #find}: the cluster whose topics were found. */
    public String sourceClusterId() {
        return sourceClusterId;
    }

    /** After {@link #find}: whether that cluster has written files of a snapshot. */
    public boolean hasSnapshot() {
        return hasSnapshot;
    }

    /** After {@link #find}: the folders of topics that cannot be restored, because none of their manifests can be read. */
    public List<String> unreadableFolders() {
        return unreadableFolders;
    }

    /** Finds out whether an interrupted attempt has copied all these topics. Call it before {@link #check}. */
    public void findEarlierAttempt(List<StoredTopic> topics, RestoreProgress progress)
            throws IOException, InterruptedException {
        wanted = topics.stream().map(StoredTopic::getName).toList();
        isCopied = progress.hasBegun() && Restore.topicsOf(node).containsAll(wanted) && progress.has(copiedStep());
    }

    /** The step after which all segments are copied. Only then do the topics become tiered. */
    private String copiedStep() throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        for (String topic : wanted) ids.add(describe(topic).getId());
        return RestoreProgress.stepOn(RestoreProgress.COPIED, ids);
    }

    /** Refuses a restore that would fail halfway, and changes nothing. Returns the topics with the settings that they will get. */
    public List<StoredTopic> check(List<StoredTopic> topics) throws IOException, InterruptedException {
        RestoredRetention retention = new RestoredRetention(node);
        Set<String> present =
                node.call(TopicsMethods.LIST, ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                        .map(TopicSummary::getName)
                        .collect(Collectors.toSet());
        List<StoredTopic> checked = new ArrayList<>();
        List<String> unfinished = new ArrayList<>();
        List<String> taken = new ArrayList<>();
        for (StoredTopic stored : topics) {
            StoredTopic topic = stored.toBuilder()
                    .putAllConfig(retention.settings(stored.getConfigMap(), stored.getInheritedMap()))
                    .putAllConfig(IcebergTopics.afterRestore(stored.getConfigMap(), formerId(stored)))
                    .build();
            if (!"true".equalsIgnoreCase(topic.getConfigOrDefault(TIERED, "").trim()))
                throw new BackupException(
                        "A topic that is restored from the store stays tiered: " + TIERED + " must be true.");
            if (!present.contains(topic.getName()))
                node.call(
                        TopicsMethods.CREATE,
                        creation(topic).setValidateOnly(true).build());
            else if (isCopied || isBegun(topic)) begun.add(topic.getName());
            else if (isUnfinished(topic)) unfinished.add(topic.getName());
            else taken.add(topic.getName());
            checked.add(topic);
        }
        if (!unfinished.isEmpty())
            throw new BackupException("A restore of " + Restore.named(unfinished)
                    + " has not finished: run its command again, or delete these topics.");
        if (!taken.isEmpty())
            throw new BackupException(
                    "The cluster has " + Restore.named(taken)
                            + " already: delete what is to be replaced, or keep what an earlier attempt has restored with --existing-topics.");
        return checked;
    }

    /** Whether the topic here, which must exist, still refuses records as it does during a restore. */
    public boolean isUnfinished(StoredTopic stored) throws IOException, InterruptedException {
        return !stored.getConfigOrDefault(SIZE_LIMIT, "").equals("0") && isClosed(stored);
    }

    private boolean isClosed(StoredTopic stored) throws IOException, InterruptedException {
        return describe(stored.getName()).getConfigList().stream()
                .anyMatch(entry ->
                        entry.getName().equals(SIZE_LIMIT) && entry.getValue().equals("0"));
    }

    /** Whether the topic here is as a restore creates it: closed for records, not tiered yet, and empty. */
    private boolean isBegun(StoredTopic stored) throws IOException, InterruptedException {
        TopicDescription topic = describe(stored.getName());
        Map<String, String> own = new HashMap<>();
        for (var entry : topic.getConfigList())
            if (entry.getSource().equals("topic")) own.put(entry.getName(), entry.getValue());
        return "0".equals(own.get(SIZE_LIMIT))
                && !own.containsKey(TIERED)
                && topic.getPartitionsCount() == stored.getPartitions()
                && awaitEnds(topic, partition -> 0).values().stream().allMatch(end -> end == 0);
    }

    /** Takes the topic's id from its folder, which is {@code CLUSTER/TOPIC-ID.GENERATION}. */
    private static String formerId(StoredTopic stored) {
        return stored.getFolder().replaceAll("^[^/]*/|\\..*", "");
    }

    private TopicDescription describe(String topic) throws IOException, InterruptedException {
        return Restore.describe(node, topic);
    }

    /** See {@link RestoredRetention#check}. */
    public List<String> checkRetention(List<StoredTopic> topics, StoredCut cut)
            throws IOException, InterruptedException {
        RestoredRetention retention = new RestoredRetention(node);
        List<String> deletions = new ArrayList<>();
        for (StoredTopic topic : topics)
            if (cut.containsExtents(topic.getFolder()))
                retention
                        .check(
                                topic.getName(),
                                RestoredRetention.known(topic.getConfigMap(), topic.getInheritedMap()),
                                cut.getExtentsOrThrow(topic.getFolder()))
                        .ifPresent(deletions::add);
        return deletions;
    }

    private static CreateTopicRequest.Builder creation(StoredTopic topic) {
        return CreateTopicRequest.newBuilder()
                .setName(topic.getName())
                .setPartitions(topic.getPartitions())
                .setReplicationFactor(topic.getReplicationFactor())
                .putAllConfig(topic.getConfigMap());
    }

    public StoredCut cut(List<StoredTopic> topics) throws InterruptedException {
        CutStoredTopicsRequest request = CutStoredTopicsRequest.newBuilder()
                .addAllFolders(topics.stream().map(StoredTopic::getFolder).toList())
                .build();
        return node.call(BackupsMethods.CUT_STORED_TOPICS, request, LONG_CALL);
    }

    /**
     * Call it once, after {@link #check}.
     *
     * @param verifies whether the node downloads each segment and compares its checksums
     */
    public List<Result> run(
            List<StoredTopic> topics,
            StoredCut cut,
            boolean verifies,
            RestoreProgress progress,
            BackupListener listener)
            throws IOException, InterruptedException {
        try {
            for (StoredTopic topic : topics)
                if (!begun.contains(topic.getName()))
                    node.call(
                            TopicsMethods.CREATE,
                            creation(topic)
                                    .removeConfig(TIERED)
                                    .putConfig(SIZE_LIMIT, "0")
                                    .build());
            RestoreStoredPartitionRequest terms = RestoreStoredPartitionRequest.newBuilder()
                    .setCut(cut.toBuilder().clearExtents())
                    .setSkipVerification(!verifies)
                    .setReportOnly(isCopied)
                    .setRespondWithinMs(PROGRESS_MILLIS)
                    .build();
            List<Result> results = copyAll(topics, terms, listener);
            progress.add(copiedStep());
            List<StoredTopic> closed = new ArrayList<>();
            for (StoredTopic topic : topics) if (!isCopied || isClosed(topic)) closed.add(topic);
            for (StoredTopic topic : closed)
                alter(AlterTopicConfigRequest.newBuilder()
                        .setName(topic.getName())
                        .putAllSet(topic.getConfigMap())
                        .putSet(SIZE_LIMIT, "0"));
            for (StoredTopic topic : closed) open(topic, results);
            return results;
        } catch (IOException | ServerRefusedException failed) {
            throw RestoreProgress.unfinished(failed);
        }
    }

    private List<Result> copyAll(List<StoredTopic> topics, RestoreStoredPartitionRequest terms, BackupListener listener)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(PARTITIONS_AT_A_TIME);
        try {
            List<Future<Result>> copies = new ArrayList<>();
            for (StoredTopic topic : topics)
                for (int partition = 0; partition < topic.getPartitions(); partition++) {
                    RestoreStoredPartitionRequest request = terms.toBuilder()
                            .setFolder(topic.getFolder())
                            .setTopic(topic.getName())
                            .setPartition(partition)
                            .build();
                    copies.add(threads.submit(() -> copy(request, listener)));
                }
            List<Result> results = new ArrayList<>();
            for (Future<Result> copy : copies) results.add(copy.get());
            return results;
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new BackupException(String.valueOf(cause.getMessage()), cause);
        } finally {
            threads.shutdownNow();
        }
    }

    /** The time for retries begins anew with each progress. */
    private Result copy(RestoreStoredPartitionRequest request, BackupListener listener)
            throws IOException, InterruptedException {
        long offsets = 0;
        long bytes = 0;
        while (true) {
            long known = offsets;
            RestoredPartition now = Retries.of(() -> awaitProgress(request, known));
            long copied = now.getEndOffset() - now.getStartOffset();
            synchronized (listener) {
                listener.copied(copied - offsets, now.getBytes() - bytes);
            }
            if (!now.getRunning()) return new Result(request.getTopic(), request.getPartition(), now);
            offsets = copied;
            bytes = now.getBytes();
        }
    }

    private RestoredPartition awaitProgress(RestoreStoredPartitionRequest request, long knownOffsets)
            throws InterruptedException {
        while (true) {
            RestoredPartition now = node.call(BackupsMethods.RESTORE_STORED_PARTITION, request, LONG_CALL);
            if (!now.getRunning() || now.getEndOffset() > knownOffsets) return now;
        }
    }

    /** Lets the topic take records once each leader's log ends where the restored ones do. */
    private void open(StoredTopic topic, List<Result> results) throws IOException, InterruptedException {
        Map<Integer, Long> ends = new HashMap<>();
        for (Result result : results)
            if (result.topic().equals(topic.getName()))
                ends.put(result.partition(), result.restored().getEndOffset());
        awaitEnds(describe(topic.getName()), partition -> ends.getOrDefault(partition, 0L));
        AlterTopicConfigRequest.Builder open =
                AlterTopicConfigRequest.newBuilder().setName(topic.getName());
        alter(
                topic.containsConfig(SIZE_LIMIT)
                        ? open.putSet(SIZE_LIMIT, topic.getConfigOrThrow(SIZE_LIMIT))
                        : open.addRemove(SIZE_LIMIT));
    }

    private void alter(AlterTopicConfigRequest.Builder request) throws IOException, InterruptedException {
        Retries.of(() -> node.call(TopicsMethods.ALTER_CONFIG, request.build()));
    }

    /** Waits until each partition has a leader whose log ends at its offset or later, and returns the ends. */
    private Map<Integer, Long> awaitEnds(TopicDescription topic, IntToLongFunction atLeast)
            throws IOException, InterruptedException {
        try (NodeClients nodes = new NodeClients(node, node::at)) {
            return Retries.of(() -> {
                LogEnds leaders = new LogEnds(nodes.running());
                Map<Integer, Long> ends = new HashMap<>();
                for (int partition = 0; partition < topic.getPartitionsCount(); partition++) {
                    long end = leaders.of(topic.getId(), partition)
                            .map(leader -> leader.log().getHighWatermark())
                            .orElse(-1L);
                    if (end < atLeast.applyAsLong(partition))
                        throw new Retries.NotNowException("the leader of " + topic.getName() + "-" + partition
                                + " does not serve the restored records");
                    ends.put(partition, end);
                }
                return ends;
            });
        }
    }
}
