package akkord.protocol.door.mqtt.shard;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.OwnersCodec;
import akkord.protocol.door.mqtt.state.Pages;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.door.mqtt.state.SessionRecords;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.SortedTable;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttRetainedUsage;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.MqttShardTotals;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.common.TailPace;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.TopicFollower;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.Maps;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard that this node holds. It follows its partitions of the two internal topics, and its retained
 * records in the routed topics. Any thread; its methods may wait for the disk.
 */
public final class Shard {

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

    /** Queries get a turn after so many records of the routed topics. */
    private static final int RECORDS_PER_LOCK = 1000;

    private final int number;
    private final ShardContext context;
    private final List<DiskCache.Table<?>> tables = new ArrayList<>();
    private final SessionTable sessions;
    private final RetainedMessages messages;
    private final RetainedTable retained;
    private final CompletableFuture<TopicFollower> stateFollower = new CompletableFuture<>();
    private final CompletableFuture<TopicFollower> savedFollower = new CompletableFuture<>();
    private volatile @Nullable Subscriber subscriber;

    /** A retained record may have been polled and not applied. Stays set after a failure. */
    private volatile boolean isApplyingLogged;

    private volatile boolean isApplyingState;
    private volatile long stateEnd;
    private volatile boolean isLoaded;
    private volatile boolean hasFailed;
    private volatile boolean isClosed;

    Shard(int number, ShardContext context, DiskCache cache) {
        this.number = number;
        this.context = context;
        SortedTable.Factory factory = new SortedTable.Factory() {
            @Override
            public <V> SortedTable<V> create(SortedTable.Codec<V> codec) {
                DiskCache.Table<V> table = cache.create(codec);
                tables.add(table);
                return table;
            }
        };
        sessions = new SessionTable(new SessionRecords(number, context.sessionExpirySecondsMax()), factory);
        messages = new RetainedMessages(factory);
        retained = new RetainedTable(messages, context.retainedLimit()::keeps);
    }

    /** Names a record of a routed topic by its shard; null unless it has the retain flag and its key is an MQTT topic. */
    public static @Nullable String nameOf(String topic, LogRecord record) {
        String name = MessageRecords.isRetained(record) ? MessageRecords.topic("", record.keyOrEmpty()) : "";
        return name.isEmpty() ? null : Integer.toString(Shards.of(name));
    }

    public int number() {
        return number;
    }

    /** Uses the sessions under the shard's lock. Throws UNAVAILABLE if the node no longer holds the shard. */
    public <T> T withSessions(Function<SessionTable, T> action) {
        return locked(() -> action.apply(sessions));
    }

    /** As {@link #withSessions}. */
    public <T> T withRetained(Function<RetainedTable, T> action) {
        return locked(() -> action.apply(retained));
    }

    /** The offsets of the routed topics below which the retained records are applied. */
    public Map<TopicIdPartition, EpochOffset> position() {
        applyLogged();
        return locked(() -> subscriber == null ? Map.of() : subscriber.position());
    }

    public long sessionBytes() {
        return sessions.bytes();
    }

    public long persistentSessionBytes() {
        return sessions.persistentBytes();
    }

    public long retainedBytes() {
        return messages.bytes();
    }

    private CompletionStage<Void> syncSessions() {
        return stateFollower.thenCompose(TopicFollower::sync);
    }

    public MqttShardPage usage(MqttRetainedUsage of) {
        return locked(() -> MqttShardPage.newBuilder()
                .setTotals(totals().clearShared())
                .setTopicBytes(messages.bytesOfTopic(of.getTopic()))
                .setPublisherBytes(messages.bytesOfPublisher(of.getPublisher()))
                .build());
    }

    /** Whether all retained records below the heads are applied. Waits neither for the shard's lock nor for the disk. */
    public boolean hasApplied(Map<TopicIdPartition, EpochOffset> heads) {
        Subscriber own = subscriber;
        // The flags are read last, so they cover every record that the position has passed.
        return own != null && own.unreached(heads).isEmpty() && !isApplyingLogged && !isClosed;
    }

    /** See {@link RetainedMessages#mayMatch}. Does not wait either. */
    public boolean mayHaveRetained(String filter) {
        return messages.mayMatch(filter);
    }

    /** Whether a query would have to wait for a batch of records. */
    boolean isBusy() {
        return isApplyingState || isApplyingLogged;
    }

    SessionSnapshot session(String clientId) {
        return locked(() -> new SessionSnapshot(sessions.get(clientId), stateEnd));
    }

    boolean hasReadSessionsTo(long offset) {
        return stateEnd >= offset;
    }

    /** Answers a query from what the shard has now. */
    MqttShardPage answer(ReadMqttShardsRequest in, Supplier<RetainedMessages.Matcher> matcher) {
        long nowMillis = System.currentTimeMillis();
        MqttShardPage.Builder page = MqttShardPage.newBuilder();
        return locked(() -> {
            if (in.hasTotals() || in.hasLevelPrefix()) retained.removeExpired(nowMillis);
            return switch (in.getQueryCase()) {
                case SESSION ->
                    page.setNextOffset(stateEnd)
                            .addEntries(Pages.entry(
                                    in.getSession(), OwnersCodec.INSTANCE.encode(sessions.get(in.getSession()))))
                            .build();
                case SESSION_PREFIX -> sessions.list(in.getSessionPrefix(), in.getAfter(), nowMillis);
                case RETAINED_TOPIC -> messages.read(in.getRetainedTopic());
                case RETAINED_FILTERS -> messages.search(matcher.get(), in.getAfter());
                case LEVEL_PREFIX -> messages.levels(in.getLevelPrefix(), in.hasAfter() ? in.getAfter() : null);
                case TOTALS -> page.setTotals(totals()).build();
                case USAGE -> usage(in.getUsage());
                case QUERY_NOT_SET -> page.build();
            };
        });
    }

    boolean isLoaded() {
        return isLoaded;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Reads the shard. The saved messages are read after their position, so they include all changes below it. */
    CompletionStage<Void> load() {
        List<MqttOffset> position = context.savedPosition().apply(number);
        stateFollower.complete(follow(TopicName.MQTT_STATE, true, this::applyState));
        savedFollower.complete(follow(TopicName.MQTT_RETAINED, false, this::applySaved));
        return savedFollower
                .thenCompose(TopicFollower::sync)
                .thenCombineAsync(syncSessions(), (saved, state) -> locked(() -> begin(position)), context.executor())
                .handle((begun, failure) -> {
                    if (failure != null) fail(failure);
                    return null;
                });
    }

    /**
     * Completes when the shard has read as far as the caller of a query has. Fails while it catches up with the routed topics.
     *
     * @return the heads that it cannot reach now, in a partition without a leader or in one that waits for it
     */
    CompletionStage<Map<TopicIdPartition, EpochOffset>> reach(
            long stateOffset, Map<TopicIdPartition, EpochOffset> heads) {
        if (stateEnd < stateOffset)
            return syncSessions().thenComposeAsync(synced -> reach(0, heads), context.executor());
        if (heads.isEmpty() || unreached(heads).isEmpty()) return CompletableFuture.completedFuture(Map.of());
        FanOut log = context.retainedRecords();
        return log.sync()
                .thenApplyAsync(
                        synced -> {
                            Map<TopicIdPartition, EpochOffset> own = log.heads();
                            // The caller may know a topic that has been deleted since.
                            Map<TopicIdPartition, EpochOffset> left = unreached(
                                    Maps.filterKeys(heads, lane -> own.containsKey(PartitionLanes.partition(lane))));
                            if (unreached(own).keySet().stream()
                                    .anyMatch(lane ->
                                            left.containsKey(lane) && !log.isLeaderless(lane) && !isBlocked(lane)))
                                throw unavailable(number);
                            return left;
                        },
                        context.executor());
    }

    /** Stops reading. The followers call the shard under their own locks, so they are closed outside of the shard's. */
    void close() {
        synchronized (this) {
            isClosed = true;
            if (subscriber != null) subscriber.close();
        }
        stateFollower.thenAccept(TopicFollower::close);
        savedFollower.thenAccept(TopicFollower::close);
    }

    void dropTables() {
        tables.forEach(DiskCache.Table::drop);
    }

    static RuntimeException unavailable(int shard) {
        return Status.UNAVAILABLE
                .withDescription("shard " + shard + " of MQTT's sessions and retained messages is being loaded")
                .asRuntimeException();
    }

    private MqttShardTotals.Builder totals() {
        return sessions.totals().setRetained(messages.count()).setRetainedBytes(messages.bytes());
    }

    private Map<TopicIdPartition, EpochOffset> unreached(Map<TopicIdPartition, EpochOffset> heads) {
        applyLogged();
        return locked(() -> subscriber == null ? heads : subscriber.unreached(heads));
    }

    private boolean isBlocked(TopicIdPartition lane) {
        return locked(() -> subscriber != null && subscriber.isBlocked(lane));
    }

    private boolean begin(List<MqttOffset> position) {
        sessions.loaded();
        retained.followLog();
        subscriber = context.retainedRecords()
                .resume(Offsets.of(position), List.of(Integer.toString(number)), this::applyLoggedSoon);
        isLoaded = true;
        return true;
    }

    private void applyState(List<LogRecord> records, long nextOffset) {
        isApplyingState = true;
        sessions.apply(records, context.shared(), context.isOpenHere(), owners -> {
            if (isLoaded) context.onChange().accept(number, owners);
        });
        stateEnd = nextOffset;
        isApplyingState = false;
    }

    private void applySaved(List<LogRecord> records, long nextOffset) {
        for (LogRecord record : records) retained.readSaved(record, System.currentTimeMillis());
    }

    private void applyLoggedSoon() {
        context.executor().execute(this::applyLogged);
    }

    private void applyLogged() {
        change(() -> {
            isApplyingLogged = true;
            int count = 0;
            for (; count < RECORDS_PER_LOCK; count++) {
                Match match = subscriber == null ? null : subscriber.poll();
                if (match == null) break;
                retained.readLogged(match.record().partition(), match.record().record(), System.currentTimeMillis());
            }
            isApplyingLogged = false;
            if (count == RECORDS_PER_LOCK) applyLoggedSoon();
        });
    }

    private TopicFollower follow(String topic, boolean mayGather, BiConsumer<List<LogRecord>, Long> apply) {
        return context.reader().replay(topic, partition -> partition == number, new TopicFollower.Listener() {
            @Override
            public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
                change(() -> apply.accept(records, nextOffset));
            }

            @Override
            public TailPace pace() {
                return TailPace.BLOCKING;
            }

            @Override
            public boolean mayGather() {
                return mayGather;
            }
        });
    }

    private synchronized void change(Runnable action) {
        try {
            if (!isClosed && !hasFailed) action.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    private synchronized <T> T locked(Supplier<T> action) {
        if (isClosed || hasFailed) throw unavailable(number);
        try {
            return action.get();
        } catch (StatusRuntimeException otherShardIsGone) {
            throw otherShardIsGone;
        } catch (RuntimeException failure) {
            fail(failure);
            throw unavailable(number);
        }
    }

    private void fail(Throwable failure) {
        if (!isClosed && !hasFailed)
            LOG.error("the cache of MQTT's shard {} has failed, and will be loaded again", number, failure);
        hasFailed = true;
    }
}
