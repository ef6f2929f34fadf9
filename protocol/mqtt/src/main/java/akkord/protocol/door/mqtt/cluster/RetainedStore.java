package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.shard.HeldShards;
import akkord.protocol.door.mqtt.shard.Shard;
import akkord.protocol.door.mqtt.shard.ShardQueries;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Pages;
import akkord.protocol.door.mqtt.state.RetainedLimit;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.MqttFilters;
import akkord.protocol.grpc.v1.MqttRetainedUsage;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.common.InFlightBytes;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.time.SteadyTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The retained messages of all shards, as this node's connections read and limit them. Any thread. */
public final class RetainedStore {

    /** Bounds the pages and large messages on their way to connections. */
    private static final long READING_BYTES_MAX = 8 << 20;

    private static final int PAGE_BYTES = 64 << 10;

    private final FanOut fanOut;
    private final HeldShards held;
    private final ShardQueries queries;
    private final RetainedLimit limit;
    private final ClusterUsage totals;

    private final InFlightBytes reading = new InFlightBytes(READING_BYTES_MAX, Integer.MAX_VALUE);

    RetainedStore(FanOut fanOut, HeldShards held, ShardQueries queries, RetainedLimit limit, ClusterUsage totals) {
        this.totals = totals;
        this.fanOut = fanOut;
        this.held = held;
        this.queries = queries;
        this.limit = limit;
    }

    /** After this, queries find all retained messages that are committed now. */
    public CompletionStage<Void> sync() {
        return fanOut.sync();
    }

    /**
     * Finds the next messages that match one of the filters. They are at least as new as the records that this node's subscribers have.
     * A large message is a page of its own.
     *
     * @param done runs on {@code loop}, unless the result fails
     */
    public CompletionStage<Void> search(
            List<String> filters, String afterKey, Executor loop, Consumer<MqttShardPage> done) {
        boolean isName = filters.size() == 1 && TopicFilters.isName(filters.get(0));
        ReadMqttShardsRequest.Builder request = request(isName ? List.of(Shards.of(filters.get(0))) : Shards.SPREAD)
                .setAfter(afterKey)
                .setRetainedFilters(MqttFilters.newBuilder().addAllFilters(filters));
        return ask(request, PAGE_BYTES, loop, page -> {
                    List<MqttShardEntry> small = page.getEntriesList().stream()
                            .takeWhile(entry -> entry.getOmittedBytes() == 0)
                            .toList();
                    if (small.size() == page.getEntriesCount()) done.accept(page);
                    else if (small.isEmpty())
                        return readLarge(
                                page.getEntries(0),
                                loop,
                                large -> done.accept(large.toBuilder()
                                        .addAllUnreached(page.getUnreachedList())
                                        .build()));
                    else
                        done.accept(MqttShardPage.newBuilder()
                                .addAllEntries(small)
                                .addAllUnreached(page.getUnreachedList())
                                .setScannedTo(small.get(small.size() - 1).getKey())
                                .build());
                    return CompletableFuture.<Void>completedFuture(null);
                })
                .thenCompose(rest -> rest);
    }

    /** Returns the filters for which this node's own shards show, without a query, that a {@link #search} would find nothing. */
    public List<String> withoutMessages(List<String> filters) {
        Map<TopicIdPartition, EpochOffset> heads = fanOut.heads();
        Map<Shard, Boolean> isCurrent = new HashMap<>();
        List<String> without = new ArrayList<>(filters.size());
        for (String filter : filters) if (!mayMatch(filter, heads, isCurrent)) without.add(filter);
        return without;
    }

    /** @param isCurrent remembers for each shard whether it has reached the heads */
    private boolean mayMatch(String filter, Map<TopicIdPartition, EpochOffset> heads, Map<Shard, Boolean> isCurrent) {
        for (int number : TopicFilters.isName(filter) ? List.of(Shards.of(filter)) : Shards.SPREAD) {
            Shard shard = held.get(number);
            if (shard == null
                    || !isCurrent.computeIfAbsent(shard, own -> own.hasApplied(heads))
                    || shard.mayHaveRetained(filter)) return true;
        }
        return false;
    }

    /** Begins a query whose holders must have read as much of the routed topics as this node. */
    public ReadMqttShardsRequest.Builder request(List<Integer> shards) {
        ReadMqttShardsRequest.Builder request =
                ReadMqttShardsRequest.newBuilder().addAllHeads(Offsets.stored(fanOut.heads()));
        shards.forEach(shard -> request.putShards(shard, 0));
        return request;
    }

    /** Reserves room for a message. When the reservations add up to the limit, it asks the shards what they really hold. */
    void admit(Message message, Consumer<Outcome> done) {
        if (limit.tryReserve(message, SteadyTime.millis())) {
            done.accept(Outcome.WRITTEN);
            return;
        }
        long mark = limit.mark();
        MqttRetainedUsage usage = MqttRetainedUsage.newBuilder()
                .setTopic(message.topic())
                .setPublisher(message.publisher())
                .build();
        CompletionStage<Map<Integer, MqttShardPage>> answers = fanOut.sync()
                .thenCompose(synced ->
                        queries.ask(request(Shards.SPREAD).setUsage(usage).build()));
        answers.whenComplete((pages, failure) -> done.accept(
                failure == null
                        ? admit(message, mark, pages)
                        : new Outcome.Unknown(CallFailure.of(failure).getMessage())));
    }

    void written(Message message) {
        limit.written(message.topic());
    }

    private Outcome admit(Message message, long mark, Map<Integer, MqttShardPage> pages) {
        totals.set(pages);
        limit.counted(mark);
        Reason refusal = limit.reserve(
                message,
                pages.values().stream().mapToLong(MqttShardPage::getTopicBytes).sum(),
                pages.values().stream()
                        .mapToLong(MqttShardPage::getPublisherBytes)
                        .sum(),
                SteadyTime.millis());
        return refusal == null ? Outcome.WRITTEN : new Outcome.Refused(refusal);
    }

    private CompletionStage<Void> readLarge(MqttShardEntry entry, Executor loop, Consumer<MqttShardPage> done) {
        String topic = RetainedMessages.topic(entry.getKey());
        return ask(
                        request(List.of(Shards.of(topic))).setRetainedTopic(topic),
                        Math.max(PAGE_BYTES, (int) entry.getOmittedBytes()),
                        loop,
                        page -> {
                            done.accept(page.toBuilder()
                                    .setScannedTo(entry.getKey())
                                    .build());
                            return page;
                        })
                .thenAccept(taken -> {});
    }

    /** The bytes count until the connection has taken the page. */
    private <T> CompletionStage<T> ask(
            ReadMqttShardsRequest.Builder request, int bytes, Executor loop, Function<MqttShardPage, T> take) {
        return reading.take(bytes)
                .thenCompose(turn -> queries.ask(request.build()))
                .thenApplyAsync(pages -> take.apply(Pages.merge(pages.values())), loop)
                .whenCompleteAsync((taken, failure) -> reading.giveBack(bytes), loop);
    }
}
