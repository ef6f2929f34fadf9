package akkord.client;

import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.BatchEncoder;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import akkord.sharding.client.TopicRouter;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Routes records to their partitions and numbers them. It keeps the producer's id and the layouts of its topics. */
final class WritePlanner {

    /** Nodes refuse records that were routed by an outdated layout, so this only bounds the age of leaders and limits. */
    private static final Duration REFRESH_EVERY = Duration.ofSeconds(30);

    /** The cached layouts are dropped at this number, which only a producer for many short-lived topics reaches. */
    private static final int TOPICS_MAX = 10_000;

    private final Map<String, TopicRouter> routers = new HashMap<>();
    private @Nullable Sequences sequences;

    /**
     * Makes one write for each partition, and fails the records that cannot be written. No earlier write may be open.
     *
     * @throws ServerRefusedException if the node is unavailable
     */
    List<PartitionWrite> plan(AkkordClient node, List<PendingRecord> records) throws InterruptedException {
        if (sequences != null && sequences.isWornOut()) sequences = null;
        if (routers.size() > TOPICS_MAX) routers.clear();
        Map<String, List<PendingRecord>> byTopic = new LinkedHashMap<>();
        for (PendingRecord pending : records)
            byTopic.computeIfAbsent(pending.record().destination().topic(), first -> new ArrayList<>())
                    .add(pending);
        List<PartitionWrite> writes = new ArrayList<>();
        for (Map.Entry<String, List<PendingRecord>> topic : byTopic.entrySet()) {
            try {
                writes.addAll(plan(node, topic.getKey(), topic.getValue()));
            } catch (ServerRefusedException refused) {
                if (!concernsOnlyItsTopic(refused)) throw refused;
                topic.getValue().forEach(pending -> pending.acknowledgement().completeExceptionally(refused));
            }
        }
        return writes;
    }

    /** Makes the next plan ask for the topic's layout. */
    void expire(String topic) {
        TopicRouter router = routers.get(topic);
        if (router != null) router.expire();
    }

    void expireAll() {
        routers.values().forEach(TopicRouter::expire);
    }

    private static boolean concernsOnlyItsTopic(ServerRefusedException refused) {
        return !Servers.isAway(refused) && refused.code() != Status.Code.UNAUTHENTICATED;
    }

    private List<PartitionWrite> plan(AkkordClient node, String topic, List<PendingRecord> records)
            throws InterruptedException {
        TopicRouter router = routers.computeIfAbsent(topic, first -> new TopicRouter(topic, REFRESH_EVERY));
        // The limit may have been raised.
        if (records.stream().anyMatch(pending -> isTooLarge(pending, router))) router.expire();
        router.refresh(node, sequences == null);
        Sequences numbering = sequences(router.layout());
        List<PendingRecord> fitting = new ArrayList<>(records.size());
        List<NewRecord> unrouted = new ArrayList<>(records.size());
        for (PendingRecord pending : records) {
            if (isTooLarge(pending, router)) {
                pending.acknowledgement().completeExceptionally(tooLarge(pending, router));
                continue;
            }
            fitting.add(pending);
            if (pending.record().destination().partition() == null)
                unrouted.add(pending.record().content());
        }
        int[] routed = router.partitions(node, unrouted);
        int next = 0;
        Map<Integer, List<PendingRecord>> byPartition = new LinkedHashMap<>();
        for (PendingRecord pending : fitting) {
            Integer named = pending.record().destination().partition();
            byPartition
                    .computeIfAbsent(named != null ? named : routed[next++], first -> new ArrayList<>())
                    .add(pending);
        }
        List<PartitionWrite> writes = new ArrayList<>();
        byPartition.forEach((partition, own) ->
                writes.add(new PartitionWrite(new TopicPartition(topic, partition), own, router, numbering)));
        return writes;
    }

    private Sequences sequences(TopicLayout layout) {
        if (sequences != null) return sequences;
        if (!layout.hasProducerId())
            throw new ServerRefusedException(
                    Status.Code.UNAVAILABLE, "The node has got no producer id from the controller.");
        sequences = new Sequences(layout.getProducerId());
        return sequences;
    }

    private static boolean isTooLarge(PendingRecord pending, TopicRouter router) {
        return BatchEncoder.batchBytes(pending.record().content())
                > router.layout().getBatchBytesMax();
    }

    private static ServerRefusedException tooLarge(PendingRecord pending, TopicRouter router) {
        return new ServerRefusedException(
                Status.Code.RESOURCE_EXHAUSTED,
                "The record makes a batch of "
                        + BatchEncoder.batchBytes(pending.record().content()) + " bytes, the topic takes at most "
                        + router.layout().getBatchBytesMax() + " (max.message.bytes).");
    }
}
