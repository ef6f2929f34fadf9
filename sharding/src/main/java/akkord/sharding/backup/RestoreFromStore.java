package akkord.sharding.backup;

import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CutStoredTopicsRequest;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.ListLogEndsRequest;
import akkord.protocol.grpc.v1.ListStoredTopicsRequest;
import akkord.protocol.grpc.v1.RestoreStoredPartitionRequest;
import akkord.protocol.grpc.v1.RestoredPartition;
import akkord.protocol.grpc.v1.StoredCut;
import akkord.protocol.grpc.v1.StoredTopic;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.BackupMethods;
import akkord.sharding.client.Methods;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Restores tiered topics from the object store into a running cluster, with their offsets. A topic refuses records until its
 * leaders continue after the restored ones. Existing topics and the source's objects are never changed.
 */
public final class RestoreFromStore {

    private static final String SIZE_LIMIT = "max.message.bytes";
    private static final String TIERED = "remote.storage.enable";

    /** The node copies a whole partition, or reads all indexes, in one call. */
    private static final Duration LONG_CALL = Duration.ofHours(24);

    private final AkkordClient node;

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
        String own = node.call(Methods.DESCRIBE_CLUSTER, DescribeClusterRequest.getDefaultInstance())
                .getClusterId();
        ListStoredTopicsRequest request =
                ListStoredTopicsRequest.newBuilder().setClusterId(clusterId).build();
        Map<String, Map<String, StoredTopic>> clusters = new TreeMap<>();
        for (StoredTopic topic :
                node.call(BackupMethods.LIST_STORED_TOPICS, request, LONG_CALL).getTopicsList())
            // A deleted topic whose objects are not removed yet may have the name of a later one.
            clusters.computeIfAbsent(topic.getClusterId(), first -> new TreeMap<>())
                    .merge(
                            topic.getName(),
                            topic,
                            (one, other) -> one.getCompleteUntilMs() >= other.getCompleteUntilMs() ? one : other);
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
        for (String name : names)
            if (!topics.containsKey(name))
                throw new BackupException(
                        "The store has no topic " + name + "; it has " + Restore.named(topics.keySet()) + ".");
        return topics.values().stream()
                .filter(topic -> names.isEmpty() || names.contains(topic.getName()))
                .toList();
    }

    /** Refuses a restore that would fail halfway. Changes nothing. */
    public void check(List<StoredTopic> topics) throws IOException, InterruptedException {
        for (StoredTopic topic : topics) {
            if (!"true".equalsIgnoreCase(topic.getConfigOrDefault(TIERED, "").trim()))
                throw new BackupException(
                        "A topic that is restored from the store stays tiered: " + TIERED + " must be true.");
            node.call(
                    Methods.CREATE_TOPIC, creation(topic).setValidateOnly(true).build());
        }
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
        return node.call(BackupMethods.CUT_STORED_TOPICS, request, LONG_CALL);
    }

    /** Call it once, after {@link #check}. */
    public List<Result> run(List<StoredTopic> topics, StoredCut cut, BackupListener listener)
            throws IOException, InterruptedException {
        List<String> created = new ArrayList<>();
        List<Result> results = new ArrayList<>();
        try {
            for (StoredTopic topic : topics) {
                node.call(
                        Methods.CREATE_TOPIC,
                        creation(topic)
                                .removeConfig(TIERED)
                                .putConfig(SIZE_LIMIT, "0")
                                .build());
                created.add(topic.getName());
            }
            for (StoredTopic topic : topics) results.addAll(restore(topic, cut, listener));
            return results;
        } catch (IOException | ServerRefusedException failed) {
            if (created.isEmpty()) throw failed;
            throw new BackupException(
                    String.valueOf(failed.getMessage()).replaceFirst("\\.?$", ".")
                            + " The restore is not finished: delete " + Restore.named(created) + " and run it again.",
                    failed);
        }
    }

    private List<Result> restore(StoredTopic topic, StoredCut cut, BackupListener listener)
            throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        for (int partition = 0; partition < topic.getPartitions(); partition++) {
            RestoreStoredPartitionRequest request = RestoreStoredPartitionRequest.newBuilder()
                    .setFolder(topic.getFolder())
                    .setTopic(topic.getName())
                    .setPartition(partition)
                    .setCut(cut)
                    .build();
            RestoredPartition restored =
                    Retries.of(() -> node.call(BackupMethods.RESTORE_STORED_PARTITION, request, LONG_CALL));
            listener.copied(restored.getEndOffset() - restored.getStartOffset(), restored.getBytes());
            results.add(new Result(topic.getName(), partition, restored));
        }
        alter(AlterTopicConfigRequest.newBuilder().setName(topic.getName()).putSet(TIERED, "true"));
        awaitLeaders(topic.getName(), results);
        AlterTopicConfigRequest.Builder open =
                AlterTopicConfigRequest.newBuilder().setName(topic.getName());
        alter(
                topic.containsConfig(SIZE_LIMIT)
                        ? open.putSet(SIZE_LIMIT, topic.getConfigOrThrow(SIZE_LIMIT))
                        : open.addRemove(SIZE_LIMIT));
        return results;
    }

    private void alter(AlterTopicConfigRequest.Builder request) throws IOException, InterruptedException {
        Retries.of(() -> node.call(Methods.ALTER_CONFIG, request.build()));
    }

    /** Waits until each leader's log ends where the restored records do. */
    private void awaitLeaders(String topic, List<Result> results) throws IOException, InterruptedException {
        String id = node.call(
                        Methods.DESCRIBE_TOPIC,
                        DescribeTopicRequest.newBuilder().setName(topic).build())
                .getTopic()
                .getId();
        try (NodeClients nodes = new NodeClients(node, node::at)) {
            Retries.of(() -> {
                Map<Integer, Long> ends = new HashMap<>();
                for (AkkordClient each : nodes.running())
                    for (var log : each.call(BackupMethods.LIST_LOG_ENDS, ListLogEndsRequest.getDefaultInstance())
                            .getLogsList())
                        if (log.getTopicId().equals(id)) ends.put(log.getPartition(), log.getHighWatermark());
                for (Result result : results)
                    if (ends.getOrDefault(result.partition(), -1L)
                            < result.restored().getEndOffset())
                        throw new Retries.NotNowException("the leader of " + topic + "-" + result.partition()
                                + " does not serve the restored records");
                return ends;
            });
        }
    }
}
