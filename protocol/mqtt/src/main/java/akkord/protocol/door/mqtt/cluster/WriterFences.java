package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FenceRequest;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.OwnWrites;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the messages of a connection that was taken over out of the log (decision 83). A node gets a token from a partition's leader, then
 * reads the sessions, and then checks its connections. So once another node has ended a connection and revoked the tokens, no write of
 * that connection can pass. Any thread.
 */
final class WriterFences {
    /** Between retries, and between the revocations for one node, which must be able to use its new tokens. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** A partition that cannot be read must not keep clients out. */
    private static final long READ_WAIT_MILLIS_MAX = 5000;

    /**
     * @param syncSessions completes when the node has read the sessions as they are now
     * @param syncMessages the same for the routed topics
     */
    record Context(
            OwnWrites leaders,
            MetadataCache metadata,
            LeaderSpread spread,
            Supplier<MqttNode> self,
            Supplier<Set<String>> topics,
            Supplier<CompletionStage<Void>> syncSessions,
            Supplier<CompletionStage<Void>> syncMessages,
            Duration timeout,
            Executor executor) {}

    private final Context node;
    private final Map<TopicPartition, FencingToken> tokens = new ConcurrentHashMap<>();

    /** Has a key while a node's tokens are being revoked, with the callers that need the next round. Guarded by this. */
    private final Map<MqttNode, List<CompletableFuture<Void>>> waiting = new HashMap<>();

    WriterFences(Context node) {
        this.node = node;
    }

    /** Returns this node's token. Check the senders after the stage has completed. */
    CompletionStage<FencingToken> token(TopicPartition partition) {
        FencingToken known = tokens.get(partition);
        MqttNode self = node.self().get();
        if (known != null && known.getWriter().equals(name(self))) return completedFuture(known);
        FenceRequest request = request(self, partition.topic())
                .addPartitions(partition.partition())
                .build();
        return Stages.retry(
                        () -> node.leaders().fence(request),
                        // The spread below must see the leader that has given the token.
                        (given, failure) -> failure == null
                                ? !node.metadata().isConfirmed()
                                : node.metadata().image().partition(partition).isPresent(),
                        PAUSE,
                        node.timeout(),
                        node.executor())
                .thenCompose(given -> node.spread().await(partition.topic()).thenApply(spread -> given))
                .thenCompose(given -> node.syncSessions()
                        .get()
                        .thenApplyAsync(
                                synced -> {
                                    tokens.put(partition, given.getTokens(0));
                                    return given.getTokens(0);
                                },
                                node.executor()))
                .toCompletableFuture()
                .orTimeout(node.timeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    void forgetToken(TopicPartition partition) {
        tokens.remove(partition);
    }

    /** Completes when the writes that these nodes have under way are refused, or have been read by this node. */
    CompletionStage<Void> revoke(Collection<MqttNode> writers) {
        return CompletableFuture.allOf(writers.stream().map(this::revoke).toArray(CompletableFuture[]::new));
    }

    private synchronized CompletableFuture<Void> revoke(MqttNode writer) {
        if (!waiting.containsKey(writer)) node.executor().execute(() -> nextRound(writer));
        CompletableFuture<Void> revoked = new CompletableFuture<>();
        waiting.computeIfAbsent(writer, first -> new ArrayList<>()).add(revoked);
        return revoked;
    }

    private void nextRound(MqttNode writer) {
        List<CompletableFuture<Void>> callers;
        synchronized (this) {
            callers = Objects.requireNonNull(waiting.remove(writer));
            if (callers.isEmpty()) return;
            waiting.put(writer, new ArrayList<>());
        }
        Stages.retry(
                        () -> revokeAtLeaders(writer),
                        (done, failure) -> failure != null,
                        PAUSE,
                        node.timeout(),
                        node.executor())
                .thenComposeAsync(
                        revoked -> node.syncMessages()
                                .get()
                                .toCompletableFuture()
                                .copy()
                                .completeOnTimeout(null, READ_WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS),
                        node.executor())
                .whenCompleteAsync(
                        (read, failure) -> {
                            Stages.after(PAUSE, node.executor()).thenRun(() -> nextRound(writer));
                            for (CompletableFuture<Void> caller : callers) {
                                if (failure == null) caller.complete(null);
                                else caller.completeExceptionally(failure);
                            }
                        },
                        node.executor());
    }

    /** A partition without a leader needs no call, because its next leader accepts no earlier token. */
    private CompletionStage<Void> revokeAtLeaders(MqttNode writer) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (String name : node.topics().get()) {
            List<PartitionImage> partitions = node.metadata()
                    .image()
                    .topic(name)
                    .map(TopicImage::partitions)
                    .orElse(List.of());
            Map<Integer, FenceRequest.Builder> byLeader = new HashMap<>();
            for (int number = 0; number < partitions.size(); number++)
                byLeader.computeIfAbsent(partitions.get(number).leader(), first -> request(writer, name)
                                .setRevoke(true))
                        .addPartitions(number);
            byLeader.remove(PartitionImage.NO_LEADER);
            for (FenceRequest.Builder request : byLeader.values())
                calls.add(node.leaders().fence(request.build()).toCompletableFuture());
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
    }

    private static FenceRequest.Builder request(MqttNode writer, String topic) {
        return FenceRequest.newBuilder().setWriter(name(writer)).setTopic(topic);
    }

    private static String name(MqttNode writer) {
        return "mqtt-" + writer.getId() + "-" + writer.getEpoch();
    }
}
