package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.shard.Shard;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.services.client.EpochOffset;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the changed retained messages of this node's shards in the topic of retained messages, and then the shards' positions in the routed
 * topics, at which their next holders continue. One save runs at a time.
 */
final class RetainedSaves {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedSaves.class);

    /** Without changes a position is stored in every so many sweeps. */
    private static final int SWEEPS_PER_POSITION = 10;

    private final MqttTopics topics;
    private final StateStore state;
    private final Writers writers;
    private final int batchBytesMax;
    private final Executor executor;
    private long sweeps;

    /** @param executor may wait for the disk */
    RetainedSaves(MqttTopics topics, StateStore state, Writers writers, int batchBytesMax, Executor executor) {

        this.topics = topics;
        this.state = state;
        this.writers = writers;
        this.batchBytesMax = batchBytesMax;
        this.executor = executor;
    }

    /** Writes one batch at a time. A shard whose write fails does not keep the others from being saved. */
    CompletionStage<Void> save(List<Shard> shards, IntPredicate isHeld) {
        boolean isPositionDue = ++sweeps % SWEEPS_PER_POSITION == 0;
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        if (!topics.isComplete(MqttTopics.RETAINED)) return all;
        for (Shard shard : shards)
            if (isHeld.test(shard.number()))
                all = all.thenComposeAsync(before -> save(shard, isPositionDue), executor)
                        .exceptionally(failure -> {
                            LOG.debug(
                                    "cannot save the retained messages of shard {}, and will retry",
                                    shard.number(),
                                    failure);
                            return null;
                        });
        return all;
    }

    private CompletionStage<Void> save(Shard shard, boolean isPositionDue) {
        Map<TopicIdPartition, EpochOffset> position = shard.position();
        int changes = shard.withRetained(RetainedTable::unsavedCount);
        if (changes == 0 && (!isPositionDue || position.equals(Offsets.of(state.retainedPosition(shard.number())))))
            return CompletableFuture.completedFuture(null);
        StateChange stored = StateKey.retainedPosition(shard.number()).set(Offsets.storedPosition(position));
        return saveChanges(shard, changes).thenCompose(saved -> state.write(Shards.COMMON, List.of(stored)));
    }

    private CompletionStage<Void> saveChanges(Shard shard, int count) {
        List<LogRecord> batch = shard.withRetained(table -> table.takeUnsaved(count, batchBytesMax));
        if (batch.isEmpty()) return CompletableFuture.completedFuture(null);
        return write(shard.number(), batch)
                .whenCompleteAsync(
                        (written, failure) -> {
                            if (failure != null) shard.withRetained(table -> table.notSaved(batch));
                        },
                        executor)
                .thenCompose(written -> saveChanges(shard, count - batch.size()));
    }

    private CompletionStage<Void> write(int shard, List<LogRecord> records) {
        return CompletableFuture.allOf(
                records.stream().map(record -> write(shard, record)).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> write(int shard, LogRecord record) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        writers.write(new TopicPartition(MqttTopics.RETAINED, shard), List.of(record), new Lane(), done::complete);
        return done.thenAccept(outcome -> {
            if (outcome instanceof Outcome.Refused refused)
                LOG.warn(
                        "the retained message of {} will be lost at a restart: {}",
                        Reason.quoted(record.keyText()),
                        refused.reason().text());
            if (outcome instanceof Outcome.Unknown unknown)
                throw Status.UNAVAILABLE.withDescription(unknown.why()).asRuntimeException();
        });
    }
}
