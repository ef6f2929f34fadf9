package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.fanout.core.PartitionLanes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings the {@link KnownOffsets} and the routes up to date before a write, so that its messages follow every value that any node has
 * acknowledged (decision 115). Callers with the same topics share their requests. The node's own partitions need no request. Any thread.
 */
final class ReadIndex {

    /** The partition that stores the routes. */
    static final TopicPartition ROUTES = new TopicPartition(MqttTopics.STATE, Shards.COMMON);

    private static final CompletableFuture<Void> DONE = completedFuture(null);

    /** The node's view of the cluster. */
    interface Source {
        /** False if the node may have missed a new partition or leader. Ask before reading a topic. */
        boolean isMetadataConfirmed();

        /** Null if the topic does not exist, or subscribers no longer read it. */
        @Nullable
        TopicImage topic(String name);

        Routes routes();

        /** The offset up to which the node has read {@link #ROUTES}. */
        long routesEnd();

        /** Completes when the node has the routes that are committed now. */
        CompletionStage<Void> syncRoutes();

        /** The high watermark, if this node is sure that it leads the partition. */
        @Nullable
        EpochOffset localEnd(TopicPartition partition);

        /** The bounds and epoch ends of the partitions whose leaders respond. */
        CompletionStage<Map<TopicPartition, Bounds>> askLeaders(Collection<TopicPartition> partitions);

        /** Runs the action after the caller's present task, whose further batches can then join the same round. */
        void afterTask(Runnable action);

        /** Repeats the attempt until it gives true. Fails after a timeout, and never throws. */
        CompletionStage<Void> retry(Supplier<CompletionStage<Boolean>> attempt);
    }

    private final Source source;
    private final KnownOffsets known;
    private final int partitionsMax;

    /** The sets of topics that have a round under way. Guarded by this. */
    private final Set<List<String>> running = new HashSet<>();

    /** A round that is under way may miss a record that was acknowledged just now, so callers join the next one. Guarded by this. */
    private final Map<List<String>, CompletableFuture<Void>> nextRounds = new HashMap<>();

    /** @param partitionsMax larger topics are left out; 0 turns the read index off */
    ReadIndex(Source source, KnownOffsets known, int partitionsMax) {
        this.source = source;
        this.known = known;
        this.partitionsMax = partitionsMax;
    }

    /** Completes when the node knows the ends of all partitions that have a leader and may have values of these MQTT topics. */
    CompletableFuture<Void> await(List<String> names) {
        return partitionsMax == 0 || names.isEmpty() ? DONE : awaitTopics(routes -> routes.possibleTopicsOf(names));
    }

    /** As {@link #await}, for all MQTT topics. */
    CompletableFuture<Void> awaitAll() {
        return awaitTopics(Routes::possibleTopics);
    }

    /**
     * Finds a reader's position after all records that are acknowledged now. In a partition without a leader, that is the end of its epoch.
     *
     * @param sync brings the reader's heads to the leaders' high watermarks, and past open transactions
     */
    CompletableFuture<Map<TopicIdPartition, EpochOffset>> acknowledgedEnds(
            Supplier<Map<TopicIdPartition, EpochOffset>> heads, Supplier<CompletionStage<Void>> sync) {
        List<TopicImage> topics = orderedTopics();
        return awaitAll().thenCompose(found -> {
            if (!topics.equals(orderedTopics())) return acknowledgedEnds(heads, sync);
            Map<TopicIdPartition, EpochOffset> ends = knownEnds(topics);
            Map<TopicIdPartition, EpochOffset> read = heads.get();
            if (PartitionLanes.hasReached(read, ends)) return completedFuture(read);
            return sync.get().thenApply(synced -> {
                heads.get()
                        .forEach((lane, head) ->
                                ends.merge(lane, head, (end, same) -> end.isEndOfEpoch() ? end : end.later(head)));
                return ends;
            });
        });
    }

    private List<TopicImage> orderedTopics() {
        List<TopicImage> topics = new ArrayList<>();
        for (String name : source.routes().possibleTopics()) {
            TopicImage topic = source.topic(name);
            if (topic != null && topic.partitions().size() <= partitionsMax) topics.add(topic);
        }
        return topics;
    }

    private Map<TopicIdPartition, EpochOffset> knownEnds(List<TopicImage> topics) {
        Map<TopicIdPartition, EpochOffset> ends = new HashMap<>();
        for (TopicImage topic : topics)
            for (int number = 0; number < topic.partitions().size(); number++) {
                TopicIdPartition id = new TopicIdPartition(topic.id(), number);
                PartitionImage partition = topic.partitions().get(number);
                ends.put(
                        id,
                        partition.hasLeader()
                                ? new EpochOffset(known.last(id) + 1, EpochOffset.NO_EPOCH)
                                : EpochOffset.endOf(partition.leaderEpoch()));
            }
        return ends;
    }

    @SuppressWarnings("ReferenceEquality") // each change makes new routes
    private CompletableFuture<Void> awaitTopics(Function<Routes, List<String>> choice) {
        Routes routes = source.routes();
        List<String> topics = choice.apply(routes);
        return (source.isMetadataConfirmed() && readLocalEnds(topics).isEmpty() ? DONE : join(topics))
                .thenCompose(read -> source.routes() == routes ? DONE : awaitTopics(choice));
    }

    private CompletableFuture<Void> join(List<String> topics) {
        CompletableFuture<Void> round;
        synchronized (this) {
            round = nextRounds.computeIfAbsent(topics, first -> new CompletableFuture<>());
            if (!running.add(topics)) return round;
        }
        source.afterTask(() -> startRound(topics));
        return round;
    }

    private void startRound(List<String> topics) {
        CompletableFuture<Void> round;
        synchronized (this) {
            round = nextRounds.remove(topics);
            if (round == null) running.remove(topics);
        }
        if (round == null) return;
        source.retry(() -> attempt(topics)).whenComplete((read, failure) -> {
            if (failure == null) round.complete(null);
            else round.completeExceptionally(failure);
            startRound(topics);
        });
    }

    /** Gives false if a leader has not responded. It may still acknowledge records until the metadata shows that it is gone. */
    private CompletionStage<Boolean> attempt(List<String> topics) {
        if (!source.isMetadataConfirmed()) return completedFuture(false);
        Map<TopicPartition, TopicIdPartition> asked = readLocalEnds(topics);
        return source.askLeaders(asked.keySet()).thenCompose(ends -> {
            if (!ends.keySet().containsAll(asked.keySet())) return completedFuture(false);
            boolean hasRoutes = true;
            for (Map.Entry<TopicPartition, TopicIdPartition> each : asked.entrySet()) {
                EpochOffset end = acknowledgedEnd(Objects.requireNonNull(ends.get(each.getKey())));
                if (each.getKey().equals(ROUTES)) hasRoutes = end.offset() <= source.routesEnd();
                else known.endFound(each.getValue(), end);
            }
            return (hasRoutes ? DONE : source.syncRoutes()).thenApply(synced -> true);
        });
    }

    /** A new leader's high watermark may be below records that the former leader has acknowledged. */
    private static EpochOffset acknowledgedEnd(Bounds log) {
        long inherited =
                log.epochs().current() > 0 ? log.epochs().endOf(log.epochs().current() - 1) : 0;
        return log.at(Math.max(log.highWatermark(), inherited == Long.MAX_VALUE ? 0 : inherited));
    }

    /** Notes the ends of the partitions that this node leads, and returns the partitions whose leaders must be asked. */
    private Map<TopicPartition, TopicIdPartition> readLocalEnds(List<String> topics) {
        Map<TopicPartition, TopicIdPartition> left = new HashMap<>();
        for (String name : topics) {
            TopicImage topic = source.topic(name);
            if (topic == null || topic.partitions().size() > partitionsMax) continue;
            for (int number = 0; number < topic.partitions().size(); number++) {
                TopicPartition partition = new TopicPartition(name, number);
                TopicIdPartition id = new TopicIdPartition(topic.id(), number);
                EpochOffset end = source.localEnd(partition);
                if (end != null) known.endFound(id, end);
                else if (topic.partitions().get(number).hasLeader()) left.put(partition, id);
            }
        }
        TopicImage state = source.topic(ROUTES.topic());
        if (state != null && state.partitions().get(ROUTES.partition()).hasLeader()) {
            EpochOffset end = source.localEnd(ROUTES);
            if (end == null || end.offset() > source.routesEnd())
                left.put(ROUTES, new TopicIdPartition(state.id(), ROUTES.partition()));
        }
        return left;
    }
}
