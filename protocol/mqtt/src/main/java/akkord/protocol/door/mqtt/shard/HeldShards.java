package akkord.protocol.door.mqtt.shard;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.grpc.v1.ReadMqttShardsResponse;
import akkord.protocol.services.client.EpochOffset;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The shards that this node holds. One thread changes which they are; any thread may query them. */
public final class HeldShards {

    /** Each shard that is loading holds two fetches in the heap. */
    private static final int LOADING_MAX = 2;

    private final ShardContext context;
    private final Path folder;
    private final long cacheBytes;
    private final Map<Integer, Shard> byNumber = new ConcurrentHashMap<>();
    private volatile @Nullable DiskCache cache;

    public HeldShards(ShardContext context, Path folder, long cacheBytes) {
        this.context = context;
        this.folder = folder;
        this.cacheBytes = cacheBytes;
    }

    /** Null unless the shard is loaded. */
    public @Nullable Shard get(int number) {
        Shard shard = byNumber.get(number);
        return shard != null && shard.isLoaded() && !shard.hasFailed() ? shard : null;
    }

    /** Throws UNAVAILABLE unless the shard is loaded. */
    public Shard require(int number) {
        Shard shard = get(number);
        if (shard == null) throw Shard.unavailable(number);
        return shard;
    }

    /**
     * Drops the other shards, and begins to load some of these. Call it again after {@code onLoaded}.
     *
     * @param isReadable false for a shard whose partitions have no leader; it would keep the others waiting
     * @return whether all readable ones are loaded
     */
    public boolean hold(Set<Integer> wanted, IntPredicate isReadable, Runnable onLoaded) {
        for (Shard shard : byNumber.values()) {
            if (wanted.contains(shard.number())) continue;
            byNumber.remove(shard.number());
            shard.close();
            shard.dropTables();
        }
        List<Integer> missing = wanted.stream()
                .filter(number -> get(number) == null && isReadable.test(number))
                .sorted()
                .toList();
        for (int number : missing) {
            if (byNumber.containsKey(number)
                    || missing.stream().filter(byNumber::containsKey).count() >= LOADING_MAX) continue;
            Shard shard = new Shard(number, context, cache());
            byNumber.put(number, shard);
            shard.load().thenRun(onLoaded);
        }
        return missing.isEmpty();
    }

    public boolean hasFailed() {
        return byNumber.values().stream().anyMatch(Shard::hasFailed);
    }

    public void dropAll() {
        byNumber.values().forEach(Shard::close);
        byNumber.clear();
        DiskCache own = cache;
        cache = null;
        if (own != null) own.close();
    }

    public long heapBytes() {
        DiskCache own = cache;
        return own == null ? 0 : own.heapBytes();
    }

    /** Answers a query of this or another node. Fails with UNAVAILABLE unless all its shards are loaded. */
    public CompletionStage<ReadMqttShardsResponse> read(ReadMqttShardsRequest in) {
        if (findsNothing(in))
            return CompletableFuture.completedFuture(ReadMqttShardsResponse.newBuilder()
                    .putAllPages(Maps.toMap(in.getShardsMap().keySet(), shard -> MqttShardPage.getDefaultInstance()))
                    .build());
        return CompletableFuture.completedFuture(in)
                .thenComposeAsync(this::reachAndAnswer, isSessionAtHand(in) ? Runnable::run : context.executor())
                .thenApply(pages ->
                        ReadMqttShardsResponse.newBuilder().putAllPages(pages).build());
    }

    /** As {@link #read}, but empty if the query fails or would have to wait for records. */
    CompletionStage<Optional<Map<Integer, MqttShardPage>>> tryRead(ReadMqttShardsRequest in) {
        return CompletableFuture.supplyAsync(
                        () -> Optional.ofNullable(
                                reachAndAnswer(in).toCompletableFuture().getNow(null)),
                        context.executor())
                .exceptionally(failure -> Optional.empty());
    }

    /** Reads on the caller's thread, unless that would wait for the disk or for a batch of records. */
    CompletionStage<SessionSnapshot> readSession(Shard shard, String clientId) {
        return CompletableFuture.supplyAsync(
                () -> shard.session(clientId), mayWait(shard) ? context.executor() : Runnable::run);
    }

    private boolean mayWait(Shard shard) {
        DiskCache own = cache;
        return own == null || own.usesDisk() || shard.isBusy();
    }

    /** Whether the query is for a session that can be read without waiting. */
    private boolean isSessionAtHand(ReadMqttShardsRequest in) {
        if (!in.hasSession() || in.getHeadsCount() > 0) return false;
        for (int number : in.getShardsMap().keySet()) {
            Shard shard = get(number);
            if (shard == null || mayWait(shard) || !shard.hasReadSessionsTo(in.getShardsOrThrow(number))) return false;
        }
        return true;
    }

    /** Whether the query is a search that no retained message can match. Waits neither for a shard's lock nor for the disk. */
    private boolean findsNothing(ReadMqttShardsRequest in) {
        if (!in.hasRetainedFilters()) return false;
        Map<TopicIdPartition, EpochOffset> heads = Offsets.of(in.getHeadsList());
        for (int number : in.getShardsMap().keySet()) {
            Shard shard = get(number);
            if (shard == null || !shard.hasApplied(heads)) return false;
            for (String filter : in.getRetainedFilters().getFiltersList())
                if (shard.mayHaveRetained(filter)) return false;
        }
        return true;
    }

    private CompletionStage<Map<Integer, MqttShardPage>> reachAndAnswer(ReadMqttShardsRequest in) {
        List<Shard> shards =
                in.getShardsMap().keySet().stream().map(this::require).toList();
        Map<TopicIdPartition, EpochOffset> heads = Offsets.of(in.getHeadsList());
        Map<TopicIdPartition, EpochOffset> unreached = new ConcurrentHashMap<>();
        CompletableFuture<Void> reached = CompletableFuture.allOf(shards.stream()
                .map(shard -> shard.reach(in.getShardsOrThrow(shard.number()), heads)
                        .thenAccept(unreached::putAll)
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
        // Each stage that has to wait ends on the context's executor, so this one runs there too.
        return reached.thenApply(all -> {
            Supplier<RetainedMessages.Matcher> matcher = Suppliers.memoize(
                    () -> new RetainedMessages.Matcher(in.getRetainedFilters().getFiltersList()));
            Map<Integer, MqttShardPage> pages = new LinkedHashMap<>();
            for (Shard shard : shards) {
                MqttShardPage page = shard.answer(in, matcher);
                if (!unreached.isEmpty())
                    page = page.toBuilder()
                            .addAllUnreached(Offsets.stored(unreached))
                            .build();
                pages.put(shard.number(), page);
            }
            return pages;
        });
    }

    private DiskCache cache() {
        DiskCache own = cache;
        if (own == null) own = new DiskCache(folder, cacheBytes);
        cache = own;
        return own;
    }
}
