package akkord.protocol.door.mqtt.migration;

import static akkord.protocol.config.TopicName.MQTT_RETAINED;
import static akkord.protocol.config.TopicName.MQTT_STATE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.services.client.EpochOffset;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the shards for use. Level 4 kept all sessions and retained messages in partition 0, so those are moved first:
 *
 * <ol>
 *   <li>Each session is copied to its shard, as offline.
 *   <li>Each retained message is copied to its shard, unless that has a record for its topic.
 *   <li>The mark {@link StateKey#SPREAD} opens the shards. From then on no session is copied.
 *   <li>The originals are deleted.
 * </ol>
 *
 * <p>Every node runs this before it serves MQTT, so steps are repeated after a kill, and by several nodes at once. A late copy of a
 * session has the keys and the generation of an ended connection, and one of a retained message has no origin. Neither replaces
 * anything newer. An object is used for one run.
 */
public final class ShardMigration {

    /** MQTT's internal topics, which have a partition for each shard. */
    public interface Topics {

        /** Passes on the partitions' records from their beginning, one at a time. Completes after the last call. */
        CompletionStage<Void> read(String topic, IntPredicate partitions, Consumer<LogRecord> each);

        /** Completes when the records are committed. */
        CompletionStage<Void> write(String topic, int partition, List<LogRecord> records);

        /** Whether the mark {@link StateKey#SPREAD} is committed now. */
        CompletionStage<Boolean> areShardsOpen();

        /** The present ends of the topics that have MQTT's messages. */
        CompletionStage<Map<TopicIdPartition, EpochOffset>> routedEnds();
    }

    private record Write(int partition, List<LogRecord> records) {}

    private static final Logger LOG = LoggerFactory.getLogger(ShardMigration.class);

    /** The header with which level 4 dated a retained message of QoS 2. */
    private static final String SENT_AT = "mqtt-sent-at";

    private static final Supplier<CompletionStage<Boolean>> NEVER = () -> completedFuture(false);

    private final Topics topics;
    private final long batchBytesMax;
    private final Executor executor;

    private final SessionTable sessions = new SessionTable(Shards.COMMON);
    private final Map<ByteString, LogRecord> retained = new HashMap<>();

    public ShardMigration(Topics topics, long batchBytesMax, Executor executor) {
        this.topics = topics;
        this.batchBytesMax = batchBytesMax;
        this.executor = executor;
    }

    public CompletionStage<Void> run() {
        IntPredicate common = partition -> partition == Shards.COMMON;
        return topics.read(MQTT_STATE, common, this::addSession)
                .thenCompose(read -> topics.read(MQTT_RETAINED, common, this::addRetained))
                .thenComposeAsync(read -> move(), executor);
    }

    private CompletionStage<Void> move() {
        if (retained.isEmpty() && Iterables.isEmpty(sessions.from(""))) return openShards();
        LOG.info(
                "moving {} MQTT sessions and {} retained messages of an older release to their shards",
                Iterables.size(sessions.from("")),
                retained.size());
        return topics.routedEnds()
                .thenComposeAsync(this::copySessions, executor)
                .thenComposeAsync(copied -> copyRetained(), executor)
                .thenComposeAsync(copied -> openShards(), executor)
                .thenComposeAsync(open -> deleteSessions(), executor)
                .thenComposeAsync(deleted -> deleteRetained(), executor)
                .thenRun(() -> LOG.info("MQTT's sessions and retained messages are in their shards"));
    }

    private void addSession(LogRecord record) {
        sessions.apply(List.of(record), UnaryOperator.identity(), token -> false, owners -> {});
    }

    private void addRetained(LogRecord read) {
        LogRecord own = read.detached();
        if (own.value() == null) retained.remove(own.keyOrEmpty());
        else retained.put(own.keyOrEmpty(), own);
    }

    private CompletionStage<Void> copySessions(Map<TopicIdPartition, EpochOffset> ends) {
        long nowMillis = System.currentTimeMillis();
        Iterable<Write> copies = Iterables.transform(
                sessions.from(""),
                owners -> write(Shards.of(owners.clientId()), SessionCopies.offline(owners, ends, nowMillis)));
        return writeAll(MQTT_STATE, copies.iterator(), topics::areShardsOpen);
    }

    /** A node of 0.4.0 opens the shards before it has saved the messages there, so the mark does not show that this step is done. */
    private CompletionStage<Void> copyRetained() {
        Map<ByteString, LogRecord> missing = new HashMap<>(retained);
        Iterable<Write> copies = Iterables.transform(missing.values(), ShardMigration::retainedCopy);
        return topics.read(MQTT_RETAINED, Shards.SPREAD::contains, saved -> missing.remove(saved.keyOrEmpty()))
                .thenComposeAsync(read -> writeAll(MQTT_RETAINED, copies.iterator(), NEVER), executor);
    }

    private static Write retainedCopy(LogRecord old) {
        LogRecord copy = new LogRecord(
                old.keyOrEmpty(),
                old.value(),
                old.headers().stream()
                        .filter(header -> !header.nameText().equals(SENT_AT))
                        .toList());
        return new Write(Shards.of(MessageRecords.topic(MQTT_RETAINED, old.keyOrEmpty())), List.of(copy));
    }

    /** If the mark is still missing after the ends were found, no client has retained a message below them that the shards lack. */
    private CompletionStage<Void> openShards() {
        return topics.areShardsOpen()
                .thenCompose(areOpen -> areOpen
                        ? completedFuture(null)
                        : topics.routedEnds().thenCompose(ends -> {
                            Write mark =
                                    write(Shards.COMMON, List.of(StateKey.SPREAD.set(Offsets.storedPosition(ends))));
                            return writeAll(MQTT_STATE, List.of(mark).iterator(), topics::areShardsOpen);
                        }));
    }

    private CompletionStage<Void> deleteSessions() {
        Iterable<Write> deletions =
                Iterables.transform(sessions.from(""), (Owners owners) -> write(Shards.COMMON, owners.deletions()));
        return writeAll(MQTT_STATE, deletions.iterator(), NEVER);
    }

    private CompletionStage<Void> deleteRetained() {
        Iterable<Write> deletions = Iterables.transform(
                retained.keySet(), key -> new Write(Shards.COMMON, List.of(new LogRecord(key, null, List.of()))));
        return writeAll(MQTT_RETAINED, deletions.iterator(), NEVER);
    }

    private static Write write(int partition, List<StateChange> changes) {
        return new Write(partition, changes.stream().map(StateChange::record).toList());
    }

    /** Writes one batch at a time. @param isObsolete is asked before each batch, and ends the writing */
    private CompletionStage<Void> writeAll(
            String topic, Iterator<Write> writes, Supplier<CompletionStage<Boolean>> isObsolete) {
        if (!writes.hasNext()) return completedFuture(null);
        return isObsolete
                .get()
                .thenComposeAsync(
                        ends -> ends
                                ? completedFuture(null)
                                : writeBatch(topic, writes)
                                        .thenComposeAsync(written -> writeAll(topic, writes, isObsolete), executor),
                        executor);
    }

    private CompletionStage<Void> writeBatch(String topic, Iterator<Write> writes) {
        List<CompletableFuture<Void>> batch = new ArrayList<>();
        for (long bytes = 0; bytes < batchBytesMax && writes.hasNext(); ) {
            Write next = writes.next();
            for (LogRecord record : next.records()) bytes += record.storedBytes();
            if (!next.records().isEmpty())
                batch.add(topics.write(topic, next.partition(), next.records()).toCompletableFuture());
        }
        return CompletableFuture.allOf(batch.toArray(CompletableFuture[]::new));
    }
}
