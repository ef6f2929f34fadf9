package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.Match;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the records with the retain flag from the routed topics to the node's retained messages. On the deputy it also saves the
 * changes in the topic of retained messages, and then its position, at which a starting node continues. Any thread.
 */
final class RetainedFeed {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedFeed.class);
    private static final TopicPartition SAVED = new TopicPartition(MqttTopics.RETAINED, 0);

    /** The name of every record that the feed wants. */
    private static final String NAME = "retained";

    /** Without changes the position is stored in every so many sweeps. */
    private static final int SWEEPS_PER_POSITION = 10;

    /** @param fanOut reads the routed topics, and names their records by {@link #name} */
    record Context(
            MqttSettings settings,
            MetadataCache metadata,
            StateStore state,
            Writers writers,
            FanOut fanOut,
            Executor executor) {}

    private final Context context;
    private final RetainedStore store;
    private final RetainedTable table;
    private volatile @Nullable Subscriber subscriber;
    private @Nullable CompletableFuture<Void> starting;
    private volatile boolean isClosed;

    /** Used by the sweep only. */
    private CompletionStage<Void> saving = CompletableFuture.completedFuture(null);

    private long sweeps;

    RetainedFeed(Context context, RetainedStore store) {
        this.context = context;
        this.store = store;
        table = store.table();
    }

    static @Nullable String name(String topic, LogRecord record) {
        return MessageRecords.isRetained(record) ? NAME : null;
    }

    boolean isAllowed() {
        return context.metadata().image().allows(Feature.MQTT_RETAINED_FROM_LOG);
    }

    /** A restore of the retained messages alone leaves a cluster without a state topic. */
    boolean canStart() {
        return isAllowed() && context.state().isLoaded();
    }

    boolean isStarted() {
        return subscriber != null;
    }

    /** Call when the state is loaded and the fan-out has its topics. Does nothing below the feature level. */
    synchronized CompletionStage<Void> start() {
        if (!isAllowed()) return CompletableFuture.completedFuture(null);
        // The saved messages are read after the position, so they include all changes below it.
        if (starting == null || starting.isCompletedExceptionally())
            starting = CompletableFuture.supplyAsync(this::firstPosition, context.executor())
                    .thenCompose(position -> position)
                    .thenCompose(
                            position -> store.syncSaved().thenRunAsync(() -> resume(position), context.executor()));
        return starting;
    }

    /** Completes when all records that are committed now are applied. Never fails. */
    CompletionStage<Void> sync() {
        return start().thenCompose(started -> context.fanOut().sync())
                .thenComposeAsync(synced -> reach(context.fanOut().heads()), context.executor())
                .exceptionallyComposeAsync(failure -> isClosed ? new CompletableFuture<Void>() : sync(), later());
    }

    /** Applies the records that have arrived. */
    synchronized void apply() {
        Subscriber own = subscriber;
        if (own == null) return;
        for (Match match = own.poll(); match != null; match = own.poll())
            table.readLogged(match.record().partition(), match.record().record(), System.currentTimeMillis());
    }

    /** After a failure the next sweep retries. */
    void sweep(boolean isDeputy) {
        start();
        if (!isStarted() || !saving.toCompletableFuture().isDone()) return;
        Map<TopicIdPartition, Long> stored = context.state().retainedPosition();
        if (!isDeputy) {
            if (stored != null) table.savedBelow(stored);
            return;
        }
        Map<TopicIdPartition, Long> position = position();
        int changes = table.unsavedCount();
        if (changes > 0 || (++sweeps % SWEEPS_PER_POSITION == 0 && !position.equals(stored)))
            saving = save(changes).thenCompose(saved -> storePosition(position));
    }

    void close() {
        isClosed = true;
        context.fanOut().close();
    }

    /** The first node begins at the heads. If no position is stored after it has read them, no node has left out a write before them. */
    private CompletionStage<Map<TopicIdPartition, Long>> firstPosition() {
        StateStore state = context.state();
        Map<TopicIdPartition, Long> known = state.retainedPosition();
        if (known != null) return CompletableFuture.completedFuture(known);
        return context.fanOut()
                .sync()
                .thenComposeAsync(
                        synced -> {
                            Map<TopicIdPartition, Long> heads = context.fanOut().heads();
                            return state.sync().thenCompose(read -> {
                                Map<TopicIdPartition, Long> stored = state.retainedPosition();
                                return stored != null
                                        ? CompletableFuture.completedFuture(stored)
                                        : storePosition(heads).thenApply(done -> heads);
                            });
                        },
                        context.executor());
    }

    private synchronized void resume(Map<TopicIdPartition, Long> position) {
        Map<TopicIdPartition, Long> existing = new HashMap<>(position);
        existing.keySet()
                .removeIf(partition ->
                        context.metadata().image().topic(partition.topic()).isEmpty());
        table.followLog();
        subscriber = context.fanOut()
                .resume(existing, List.of(NAME), () -> context.executor().execute(this::apply));
    }

    private synchronized Map<TopicIdPartition, Long> position() {
        apply();
        return Objects.requireNonNull(subscriber, "the feed is started").position();
    }

    /** Nothing reports a scan of the log that has found no record, so a feed that is behind is looked at again. */
    private CompletionStage<Void> reach(Map<TopicIdPartition, Long> heads) {
        Map<TopicIdPartition, Long> position = position();
        boolean isReached = heads.entrySet().stream()
                .allMatch(head -> position.getOrDefault(head.getKey(), Long.MAX_VALUE) >= head.getValue());
        if (isReached || isClosed) return CompletableFuture.completedFuture(null);
        return CompletableFuture.completedFuture(heads).thenComposeAsync(this::reach, later());
    }

    /** Writes one batch at a time. */
    private CompletionStage<Void> save(int count) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (long bytes = 0; writes.size() < count && bytes < context.settings().batchBytesMax(); ) {
            LogRecord record = table.takeUnsaved();
            if (record == null) break;
            bytes += record.storedBytes();
            writes.add(write(record));
        }
        if (writes.isEmpty()) return CompletableFuture.completedFuture(null);
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                .thenComposeAsync(written -> save(count - writes.size()), context.executor());
    }

    private CompletableFuture<Void> write(LogRecord record) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        context.writers().write(SAVED, List.of(record), new Lane(), done::complete);
        return done.thenAccept(outcome -> {
            if (outcome instanceof Outcome.Refused refused)
                LOG.warn(
                        "the retained message of {} will be lost at a restart: {}",
                        Reason.quoted(record.keyText()),
                        refused.reason().text());
            if (!(outcome instanceof Outcome.Unknown unknown)) return;
            table.notSaved(record);
            throw Status.UNAVAILABLE.withDescription(unknown.why()).asRuntimeException();
        });
    }

    private CompletionStage<Void> storePosition(Map<TopicIdPartition, Long> position) {
        MqttSharePosition value = MqttSharePosition.newBuilder()
                .addAllPosition(Offsets.stored(position))
                .build();
        return context.state().update(List.of(StateKey.retainedPosition().set(value)));
    }

    private Executor later() {
        return CompletableFuture.delayedExecutor(
                context.settings().retryAfter().toMillis(), TimeUnit.MILLISECONDS, context.executor());
    }
}
