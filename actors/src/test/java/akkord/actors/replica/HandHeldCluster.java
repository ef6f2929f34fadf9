package akkord.actors.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.replication.ControllerChannel;
import akkord.actors.tier.NodeTiers;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes in one JVM around one partition, and a controller that decides what the test tells it to. There may be more
 * partitions: the same is decided for all of them.
 */
final class HandHeldCluster implements AutoCloseable {

    static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    final TopicId topic = TopicId.random();
    private final Path folder;
    private final Map<Integer, ReplicaNode> nodes = new TreeMap<>();
    private final Map<Integer, NodeImage> registered = new TreeMap<>();
    private final Set<Integer> played = new HashSet<>();
    private final BrokerSettings settings;
    private final List<TopicPartition> partitions;
    private PartitionImage decided = new PartitionImage(PartitionImage.NO_LEADER, 0, 0, List.of(), List.of());
    private Map<String, String> topicConfig = Map.of();
    private Map<Integer, Map<String, String>> nodeConfig = Map.of();
    private @Nullable Function<ReplicaNode, NodeTiers> tiers;
    private long version;
    private long epochs;
    private int refusedJoins;

    HandHeldCluster(Path folder) {
        this(folder, Map.of());
    }

    HandHeldCluster(Path folder, Map<String, String> settings) {
        this(folder, settings, 1);
    }

    HandHeldCluster(Path folder, Map<String, String> settings, int partitions) {
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(number -> new TopicPartition(PARTITION.topic(), number))
                .toList();
        this.folder = folder;
        this.settings = BrokerSettings.of(settings);
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    /** Gives the nodes that start from now on tiered storage, and the replicas their topic's settings. */
    synchronized void useTiers(Function<ReplicaNode, NodeTiers> ofNode) {
        tiers = ofNode;
    }

    @Nullable
    NodeTiers tiers(ReplicaNode node) {
        return tiers == null ? null : tiers.apply(node);
    }

    BrokerSettings settings() {
        return settings;
    }

    /** Starts a node on its own folder, a new one or that of its former life. */
    ReplicaNode start(int id) throws Exception {
        return start(id, "");
    }

    /** Another life of a node while its former one goes on; on a folder of its own. */
    synchronized ReplicaNode start(int id, String suffix) throws Exception {
        ReplicaNode node = new ReplicaNode(this, id, ++epochs, folder.resolve("node-" + id + suffix));
        nodes.put(id, node);
        registered.put(id, node.self());
        tellAll();
        return node;
    }

    /** The test itself plays this node's replica. */
    synchronized void follower(int id) {
        played.add(id);
    }

    /** Its process ends well. */
    void stop(int id) throws Exception {
        ReplicaNode node;
        synchronized (this) {
            node = nodes.remove(id);
        }
        node.close();
    }

    synchronized ReplicaNode node(int id) {
        return nodes.get(id);
    }

    /** Its process has begun to stop. */
    synchronized void leaving(int id) {
        registered.computeIfPresent(id, (same, node) -> node.withStatus(NodeStatus.LEAVING));
        tellAll();
    }

    /** The controller takes it for lost, though it is not: its replicas go on. */
    synchronized void lost(int id) {
        registered.computeIfPresent(id, (same, node) -> node.withStatus(NodeStatus.UNREACHABLE));
        decide(new PartitionImage(
                decided.leader(),
                decided.leaderEpoch(),
                decided.partitionEpoch() + 1,
                decided.replicas(),
                decided.inSyncReplicas().stream().filter(node -> node != id).toList()));
    }

    /** The controller has heard of it again. */
    synchronized void back(int id) {
        registered.computeIfPresent(id, (same, node) -> node.withStatus(NodeStatus.UP));
        tellAll();
    }

    /** How often a leader has wanted somebody in sync who was not there. */
    synchronized int refusedJoins() {
        return refusedJoins;
    }

    /** The first in-sync replica leads, in the next epoch. */
    synchronized void lead(int leader, List<Integer> inSync, List<Integer> replicas) {
        decide(new PartitionImage(leader, decided.leaderEpoch() + 1, decided.partitionEpoch() + 1, replicas, inSync));
    }

    synchronized void decide(PartitionImage image) {
        decided = image;
        tellAll();
    }

    synchronized void configure(Map<String, String> ofTopic, Map<String, String> ofAllNodes) {
        topicConfig = ofTopic;
        nodeConfig = Map.of(LiveSettings.ALL_NODES, ofAllNodes);
        tellAll();
    }

    synchronized PartitionImage decided() {
        return decided;
    }

    private void tellAll() {
        nodes.values().forEach(this::tell);
    }

    /** A node hears what is decided; one that is not told lives in the past. */
    private void tell(ReplicaNode node) {
        TopicImage orders = new TopicImage(
                PARTITION.topic(), topic, false, topicConfig, Collections.nCopies(partitions.size(), decided));
        node.image.set(MetadataImage.of(
                ++version, "test", 1, new HashMap<>(registered), Map.of(orders.name(), orders), nodeConfig));
        node.fetchers.imageChanged();
        if (decided.replicas().contains(node.id) && !played.contains(node.id))
            for (TopicPartition partition : partitions)
                node.replica(partition)
                        .tell(new PartitionCommand.Assign(
                                partition, topic, decided, tiers == null ? Map.of() : topicConfig));
    }

    /**
     * As the controller: changes of the in-sync replicas are made if nothing came in between, and others lead before one that
     * is damaged.
     */
    ControllerChannel controller(int node) {
        return new ControllerChannel() {
            @Override
            public CompletionStage<IsrChanged> propose(IsrChange change) {
                return CompletableFuture.completedFuture(alter(change));
            }

            @Override
            public CompletionStage<IsrChanged> report(ReplicaReport report) {
                return report.news() == ReplicaNews.DAMAGED
                        ? CompletableFuture.completedFuture(doWithout(node, report.partition()))
                        : CompletableFuture.failedFuture(new UnsupportedOperationException("not here: " + report));
            }
        };
    }

    private synchronized IsrChanged doWithout(int node, int partition) {
        List<Integer> others =
                decided.inSyncReplicas().stream().filter(other -> other != node).toList();
        if (!others.isEmpty())
            lead(decided.leader() == node ? others.get(0) : decided.leader(), others, decided.replicas());
        return new IsrChanged(topic, partition, decided, null);
    }

    private synchronized IsrChanged alter(IsrChange change) {
        if (change.partitionEpoch() != decided.partitionEpoch())
            return new IsrChanged(
                    topic,
                    change.partition(),
                    null,
                    new Refusal(ErrorCode.INVALID_UPDATE_VERSION, "something came in between"));
        List<Integer> inSync =
                change.newInSyncReplicas().stream().map(InSyncMember::node).toList();
        if (inSync.stream().anyMatch(this::isLost)) {
            refusedJoins++;
            return new IsrChanged(
                    topic, change.partition(), null, new Refusal(ErrorCode.INELIGIBLE_REPLICA, "one is not up"));
        }
        decide(new PartitionImage(
                decided.leader(), decided.leaderEpoch(), decided.partitionEpoch() + 1, decided.replicas(), inSync));
        return new IsrChanged(topic, change.partition(), decided, null);
    }

    private boolean isLost(int node) {
        return registered.get(node).status() == NodeStatus.UNREACHABLE;
    }

    CompletableFuture<AppendResult> append(int node, ByteBuffer batches, Acks acks) {
        return append(node, PARTITION, batches, acks);
    }

    CompletableFuture<AppendResult> append(int node, TopicPartition partition, ByteBuffer batches, Acks acks) {
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        long deadlineMillis = System.currentTimeMillis() + ReplicaNode.PATIENCE.toMillis();
        node(node)
                .replica(partition)
                .tell(new PartitionCommand.Append(BatchBytes.of(batches), acks, deadlineMillis, answer::complete));
        return answer;
    }

    PartitionView awaitView(int node, Predicate<PartitionView> condition) {
        return awaitView(node, PARTITION, condition);
    }

    PartitionView awaitView(int node, TopicPartition partition, Predicate<PartitionView> condition) {
        return node(node).kit.createTestProbe().awaitAssert(ReplicaNode.PATIENCE, () -> {
            LocalPartition found = node(node).registry.find(partition);
            assertThat(found).isNotNull();
            assertThat(found.view()).matches(condition);
            return found.view();
        });
    }

    /** Every byte of a replica's log, as it can be read now. */
    byte[] bytes(int node) throws Exception {
        PartitionView view = node(node).registry.find(PARTITION).view();
        long offset = view.logStartOffset();
        List<ByteBuffer> parts = new ArrayList<>();
        int size = 0;
        while (offset < view.logEndOffset()) {
            try (LogSlice slice = view.log().read(offset, view.logEndOffset(), 1 << 20, true)) {
                ByteBuffer part = ByteBuffer.allocate(slice.length());
                slice.copyTo(part);
                part.flip();
                parts.add(part);
                size += part.remaining();
                offset = lastOffset(part) + 1;
            }
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        parts.forEach(all::put);
        return all.array();
    }

    private static long lastOffset(ByteBuffer batches) {
        int at = 0;
        while (at + batches.getInt(at + 8) + 12 < batches.limit()) at += batches.getInt(at + 8) + 12;
        return batches.getLong(at) + batches.getInt(at + 23);
    }

    @Override
    public void close() throws Exception {
        for (ReplicaNode node : List.copyOf(nodes.values())) node.close();
    }
}
