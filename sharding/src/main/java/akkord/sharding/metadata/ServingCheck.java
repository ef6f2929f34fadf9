package akkord.sharding.metadata;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.time.Backoff;
import akkord.protocol.time.Stages;
import akkord.sharding.ask.WellKnown;
import akkord.sharding.settings.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks all nodes whether they know new topics and serve their partitions, and answers the same question for this node. */
public final class ServingCheck {

    /** Serialized between nodes. */
    public sealed interface Message {}

    record Query(long version, List<String> topics, ActorRef<Status> replyTo) implements Message {}

    record Status(boolean serving) implements Message {}

    /** Under {@code /system}, on every node. */
    private static final String NAME = "serving-check";

    /** This many names of maximum length fill half of a message between nodes. */
    private static final int TOPICS_PER_QUERY_MAX = 500;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Backoff BACKOFF = new Backoff(2, 64);

    /** Sends one query to a node. Completes with its response, or fails if there is none. */
    interface Transport {
        CompletionStage<Boolean> query(NodeImage node, long version, List<String> topics);
    }

    private final Executor executor;
    private final MetadataCache metadata;
    private final Transport transport;

    ServingCheck(MetadataCache metadata, Transport transport, Executor executor) {
        this.executor = executor;
        this.metadata = metadata;
        this.transport = transport;
    }

    public static ServingCheck start(
            ActorSystem<?> system, int nodeId, MetadataCache metadata, LocalPartitions partitions) {
        Behavior<Query> responder = Behaviors.receiveMessage(query -> {
            MetadataImage image = metadata.image();
            boolean serving = image.version() >= query.version() && serves(nodeId, image, partitions, query.topics());
            query.replyTo().tell(new Status(serving));
            return Behaviors.same();
        });
        system.systemActorOf(responder, NAME, Props.empty());
        return new ServingCheck(
                metadata, (node, version, topics) -> query(system, node, version, topics), system.executionContext());
    }

    private static CompletionStage<Boolean> query(
            ActorSystem<?> system, NodeImage node, long version, List<String> topics) {
        Address address = new Address("akka", system.name(), HostPort.bracketed(node.host()), node.clusterPort());
        return WellKnown.<Status>ask(
                        system, address, NAME, RESPONSE_TIMEOUT, replyTo -> new Query(version, topics, replyTo))
                .thenApply(Status::serving);
    }

    /** Whether each partition of these topics that the node is to lead is open, or has failed and is not worth waiting for. */
    private static boolean serves(int nodeId, MetadataImage image, LocalPartitions partitions, List<String> topics) {
        for (String name : topics) {
            TopicImage topic = image.topic(name).orElse(null);
            if (topic == null) continue;
            for (int number = 0; number < topic.partitions().size(); number++) {
                if (topic.partitions().get(number).leader() != nodeId) continue;
                LocalPartition local = partitions.find(new TopicPartition(name, number));
                if (local == null || !isSettled(local.view(), topic)) return false;
            }
        }
        return true;
    }

    private static boolean isSettled(PartitionView view, TopicImage topic) {
        return view.topicId().equals(topic.id()) && view.role() != PartitionView.Role.FOLLOWER;
    }

    /** See {@link MetadataCache#awaitServingEverywhere}. */
    CompletionStage<Void> await(long version, Collection<String> topics, Duration atMost) {
        long deadlineNanos = System.nanoTime() + atMost.toNanos();
        return metadata.await(image -> image.version() >= version, atMost).thenCompose(image -> {
            if (image.nodes().size() < 2) return CompletableFuture.completedFuture(null);
            Wait wait = new Wait(List.copyOf(topics), image, deadlineNanos);
            wait.round(BACKOFF.minMillis());
            return wait.done;
        });
    }

    /**
     * Completes when all nodes that may be running have the version, or after a lease's duration. Call it once the nodes that are up have
     * the version: they then no longer confirm a node that lacks it.
     */
    CompletionStage<Void> awaitVersionOrExpiry(long version, ImageLease lease) {
        Collection<NodeImage> nodes = metadata.image().nodes().values();
        if (nodes.size() < 2) return CompletableFuture.completedFuture(null);
        CompletableFuture<?>[] queries = nodes.stream()
                .filter(node -> node.status() != NodeStatus.DOWN && !lease.isGone(node.id()))
                .map(node -> awaitVersion(node, version, lease.duration()))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(queries);
    }

    private CompletableFuture<Boolean> awaitVersion(NodeImage node, long version, Duration atMost) {
        return Stages.<Boolean>retry(
                        () -> transport.query(node, version, List.of()).exceptionally(silent -> false),
                        (hasVersion, failure) -> !hasVersion,
                        Duration.ofMillis(BACKOFF.maxMillis()),
                        atMost,
                        executor)
                .toCompletableFuture()
                .completeOnTimeout(false, atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Asks all nodes that are up, in rounds, until they all serve and no leader has changed during the round. A busy node may be
     * suspected while it opens the logs, so a partition that loses its leader is waited for. One that had none is not.
     */
    private final class Wait {
        private final List<String> topics;
        private final Set<TopicPartition> ledAtFirst;
        private final long deadlineNanos;
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Wait(List<String> topics, MetadataImage first, long deadlineNanos) {
            this.topics = topics;
            this.ledAtFirst = leaderEpochs(first).keySet();
            this.deadlineNanos = deadlineNanos;
        }

        void round(long pauseMillis) {
            MetadataImage image = metadata.image();
            Map<TopicPartition, Integer> epochs = leaderEpochs(image);
            boolean allLed = ledAtFirst.stream()
                    .allMatch(partition -> epochs.containsKey(partition)
                            || image.partition(partition).isEmpty());
            CompletionStage<Boolean> serving = allLed ? allServe(image) : CompletableFuture.completedFuture(false);
            serving.whenComplete((yes, lost) -> {
                if (lost == null && yes && epochs.equals(leaderEpochs(metadata.image()))) done.complete(null);
                else retry(pauseMillis);
            });
        }

        private CompletionStage<Boolean> allServe(MetadataImage image) {
            CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
            for (int from = 0; from < topics.size(); from += TOPICS_PER_QUERY_MAX) {
                List<String> part =
                        List.copyOf(topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_QUERY_MAX)));
                for (NodeImage node : image.nodes().values())
                    if (node.status() == NodeStatus.UP)
                        all = all.thenCombine(transport.query(node, image.version(), part), Boolean::logicalAnd);
            }
            return all;
        }

        /** The leader epochs of the partitions that have a leader. */
        private Map<TopicPartition, Integer> leaderEpochs(MetadataImage image) {
            Map<TopicPartition, Integer> epochs = new HashMap<>();
            for (String name : topics) {
                List<PartitionImage> partitions =
                        image.topic(name).map(TopicImage::partitions).orElse(List.of());
                for (int number = 0; number < partitions.size(); number++)
                    if (partitions.get(number).hasLeader())
                        epochs.put(
                                new TopicPartition(name, number),
                                partitions.get(number).leaderEpoch());
            }
            return epochs;
        }

        private void retry(long pauseMillis) {
            if (System.nanoTime() - deadlineNanos >= 0)
                done.completeExceptionally(new TimeoutException("not all new partitions serve yet"));
            else
                CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, executor)
                        .execute(() -> round(BACKOFF.after(pauseMillis)));
        }
    }
}
