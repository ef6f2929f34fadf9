package akkord.protocol.door.mqtt.shard;

import akkord.protocol.call.CallKind;
import akkord.protocol.door.mqtt.state.OwnersCodec;
import akkord.protocol.grpc.v1.MqttClient;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.grpc.v1.ReadMqttShardsResponse;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Sends queries to the nodes that hold their shards, and retries while a shard moves or loads. Any thread. */
public final class ShardQueries {

    /** How often a waiting call looks whether its shards have moved. */
    private static final long CHECK_MILLIS = 500;

    private final HeldShards held;
    private final IntFunction<Optional<NodeImage>> otherHolder;
    private final PeerClients<MqttClient> peers;
    private final ShortCalls<ReadMqttShardsRequest, ReadMqttShardsResponse> shortCalls;
    private final long timeoutMillis;
    private final Executor executor;
    private final QueryRetries retries;

    /** @param otherHolder gives a shard's node, unless that is this one */
    public ShardQueries(
            HeldShards held, IntFunction<Optional<NodeImage>> otherHolder, PeerPorts ports, Duration timeout) {
        this.held = held;
        this.otherHolder = otherHolder;
        peers = new PeerClients<>(
                ports, MqttClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        shortCalls = new ShortCalls<>(
                ports.system(), CallKind.MQTT_SHARDS, ReadMqttShardsRequest.parser(), ReadMqttShardsResponse.parser());
        shortCalls.serve(this::answerShortCall);
        timeoutMillis = timeout.toMillis();
        executor = ports.system().executionContext();
        retries = new QueryRetries(
                this::probe, backoff -> Stages.after(backoff, executor), SteadyTime::millis, timeoutMillis);
    }

    /** Returns a page for each shard of the request. Fails after the timeout. */
    public CompletionStage<Map<Integer, MqttShardPage>> ask(ReadMqttShardsRequest request) {
        if (!holdsAll(request)) return askHolders(request);
        // Most answers of this node's own shards need no timers.
        return held.tryRead(request)
                .thenCompose(response ->
                        response.isPresent() ? CompletableFuture.completedFuture(response.get()) : askHolders(request));
    }

    /** Returns a client id's owners once their shard has read up to the offset. A shard of this node passes them without encoding. */
    public CompletionStage<SessionSnapshot> session(int shard, long offset, String clientId) {
        Shard own = held.get(shard);
        if (own == null || !own.hasReadSessionsTo(offset)) return askForSession(shard, offset, clientId);
        return held.readSession(own, clientId).exceptionallyCompose(dropped -> askForSession(shard, offset, clientId));
    }

    private CompletionStage<SessionSnapshot> askForSession(int shard, long offset, String clientId) {
        return askHolders(ReadMqttShardsRequest.newBuilder()
                        .putShards(shard, offset)
                        .setSession(clientId)
                        .build())
                .thenApply(pages -> snapshot(clientId, Objects.requireNonNull(pages.get(shard))));
    }

    private static SessionSnapshot snapshot(String clientId, MqttShardPage page) {
        try {
            return new SessionSnapshot(
                    OwnersCodec.INSTANCE.decode(clientId, page.getEntries(0).getValue()), page.getNextOffset());
        } catch (InvalidProtocolBufferException invalid) {
            throw new IllegalStateException("a node has sent an invalid session", invalid);
        }
    }

    private CompletionStage<Map<Integer, MqttShardPage>> askHolders(ReadMqttShardsRequest request) {
        return retries.run(request.getShardsMap().keySet(), () -> attempt(request));
    }

    public void close() {
        retries.close();
    }

    private boolean holdsAll(ReadMqttShardsRequest request) {
        for (int shard : request.getShardsMap().keySet()) if (held.get(shard) == null) return false;
        return true;
    }

    /** Gives no pages if a shard is not loaded. A failure would make the caller repeat its call through gRPC. */
    private CompletionStage<ReadMqttShardsResponse> answerShortCall(ReadMqttShardsRequest request) {
        return holdsAll(request)
                ? held.read(request)
                : CompletableFuture.completedFuture(ReadMqttShardsResponse.getDefaultInstance());
    }

    /** Asks for nothing. It ends on the executor, because all queries that have waited for it begin there. */
    private CompletionStage<?> probe(Set<Integer> shards) {
        ReadMqttShardsRequest.Builder request = ReadMqttShardsRequest.newBuilder();
        for (int shard : shards) request.putShards(shard, 0);
        return attempt(request.build()).whenCompleteAsync((pages, failure) -> {}, executor);
    }

    private CompletionStage<Map<Integer, MqttShardPage>> attempt(ReadMqttShardsRequest request) {
        Map<Integer, Optional<NodeImage>> targets = targets(request);
        Map<Optional<NodeImage>, ReadMqttShardsRequest.Builder> byNode = new HashMap<>();
        request.getShardsMap().forEach((shard, offset) -> byNode.computeIfAbsent(
                        Objects.requireNonNull(targets.get(shard)),
                        first -> request.toBuilder().clearShards())
                .putShards(shard, offset));
        Map<Integer, MqttShardPage> pages = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        byNode.forEach(
                (node, part) -> calls.add((node.isEmpty() ? held.read(part.build()) : read(node.get(), part.build()))
                        .thenAccept(response -> pages.putAll(response.getPagesMap()))
                        .toCompletableFuture()));
        CompletableFuture<Void> all = CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS);
        failIfMoved(all, () -> !targets(request).equals(targets));
        return all.thenApply(answered -> pages);
    }

    private CompletionStage<ReadMqttShardsResponse> read(NodeImage holder, ReadMqttShardsRequest request) {
        Function<ReadMqttShardsRequest, CompletionStage<ReadMqttShardsResponse>> grpc =
                same -> peers.of(holder).readShards(same);
        boolean isLikelyLarge =
                request.hasRetainedTopic() || !request.getAfter().isEmpty();
        if (isLikelyLarge) return grpc.apply(request);
        return shortCalls.read(holder, request, grpc).thenApply(response -> {
            if (response.getPagesCount() > 0) return response;
            throw Status.UNAVAILABLE
                    .withDescription(
                            "node " + holder.id() + " is loading a shard of MQTT's sessions and retained messages")
                    .asRuntimeException();
        });
    }

    /** By shard: the node to ask, unless it is this one. */
    private Map<Integer, Optional<NodeImage>> targets(ReadMqttShardsRequest request) {
        return Maps.toMap(
                request.getShardsMap().keySet(),
                shard -> held.get(shard) != null ? Optional.empty() : otherHolder.apply(shard));
    }

    /** A frozen node loses its shards. One that keeps them is only slow, and repeating the call would add to its load. */
    private void failIfMoved(CompletableFuture<Void> call, BooleanSupplier hasMoved) {
        call.copy().completeOnTimeout(null, CHECK_MILLIS, TimeUnit.MILLISECONDS).thenRun(() -> {
            if (call.isDone()) return;
            if (hasMoved.getAsBoolean())
                call.completeExceptionally(Status.UNAVAILABLE
                        .withDescription("a shard has moved to another node")
                        .asRuntimeException());
            else failIfMoved(call, hasMoved);
        });
    }
}
