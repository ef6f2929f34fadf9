package akkord.protocol.door.mqtt.migration;

import static akkord.protocol.config.TopicName.MQTT_RETAINED;
import static akkord.protocol.config.TopicName.MQTT_STATE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.services.client.EpochOffset;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShardMigrationTest {

    private static final TopicIdPartition ROUTED = new TopicIdPartition(new TopicId(1, 1), 0);
    private static final EpochOffset END = new EpochOffset(10, 3);
    private static final EpochOffset INSIDE = new EpochOffset(7, EpochOffset.NO_EPOCH);
    private static final List<String> NAMES = List.of("lamp", "door", "gate");

    @Test
    void aNewClusterGetsOnlyTheMark() {
        Logs logs = new Logs();
        assertThat(logs.migrate(Integer.MAX_VALUE)).isTrue();
        assertThat(logs.isMarked()).isTrue();
        assertThat(logs.writes).isOne();
    }

    @Test
    void aKillAfterAnyWriteLosesNothingAndAFinishedMigrationWritesNothing() {
        boolean hasFinished = false;
        for (int writes = 0; !hasFinished; writes++) {
            Logs logs = ofLevelFour();
            hasFinished = logs.migrate(writes);
            if (logs.isMarked()) assertInShards(logs);

            assertThat(logs.migrate(Integer.MAX_VALUE)).isTrue();

            assertThat(logs.isMarked()).isTrue();
            assertInShards(logs);
            assertThat(logs.sessions(Shards.COMMON).from("")).isEmpty();
            assertThat(logs.retained(Shards.COMMON).count()).isZero();
            assertThat(logs.migrate(0)).isTrue();
        }
    }

    @Test
    void changesAfterTheMarkAreNotUndoneWhenTheOriginalsAreStillThere() {
        Logs logs = ofLevelFour();
        logs.append(Shards.COMMON, StateKey.SPREAD.set(MqttSharePosition.getDefaultInstance()));
        logs.append(MQTT_RETAINED, Shards.of("lamp"), MessageRecords.record(message("lamp", "newer")));
        logs.append(MQTT_RETAINED, Shards.of("door"), removal("door"));

        assertThat(logs.migrate(Integer.MAX_VALUE)).isTrue();

        for (int shard : Shards.SPREAD)
            assertThat(logs.sessions(shard).from("")).isEmpty();
        assertThat(logs.value("lamp")).isEqualTo(message("lamp", "newer"));
        assertThat(logs.value("door")).isNull();
        assertThat(logs.value("gate")).as("0.4.0 had not saved it yet").isEqualTo(message("gate", "on"));
    }

    @Test
    void aPositionGetsAnEpochOnlyWhereItHasNoneAndIsInsideTheLog() {
        EpochOffset beyond = new EpochOffset(11, EpochOffset.NO_EPOCH);
        Logs logs = new Logs();
        logs.connect("lamp", INSIDE, new EpochOffset(7, 1), beyond);

        logs.migrate(Integer.MAX_VALUE);

        assertThat(logs.position("lamp")).containsExactly(new EpochOffset(7, 3), new EpochOffset(7, 1), beyond);
    }

    @Test
    void aMovedSessionYieldsToTheShardsFirstClaimAndALateCopyDoesNotBringItBack() {
        Owners old = ofLevelFour().sessions(Shards.COMMON).get("gate");
        StateChange copy = SessionCopies.offline(old, Map.of(), 0).get(1);
        SessionTable shard = new SessionTable(1);
        shard.reached(0);
        Owners moved = shard.apply(0, copy);
        shard.loaded();
        long generation = Objects.requireNonNull(moved.current()).generation();

        shard.apply(1, moved.deletions().get(0));
        Owners claimed = shard.apply(2, StateKey.presence("gate", 2).set(MqttPresence.getDefaultInstance()));

        assertThat(claimed.all().get(0).generation()).isGreaterThan(generation);
        assertThat(shard.apply(3, copy).current()).isNull();
    }

    private static void assertInShards(Logs logs) {
        for (String name : NAMES) {
            assertThat(logs.owner(name).isOnline()).isFalse();
            assertThat(logs.position(name)).containsExactly(new EpochOffset(7, 3));
            assertThat(logs.value(name)).isEqualTo(message(name, "on"));
        }
        assertThat(logs.value("removed")).isNull();
    }

    private static Logs ofLevelFour() {
        Logs logs = new Logs();
        for (String name : NAMES) {
            logs.connect(name, INSIDE);
            logs.append(MQTT_RETAINED, Shards.COMMON, MessageRecords.record(message(name, "off")));
            LogRecord dated =
                    MessageRecords.withHeader(MessageRecords.record(message(name, "on")), "mqtt-sent-at", "1");
            logs.append(MQTT_RETAINED, Shards.COMMON, dated);
        }
        logs.append(Shards.COMMON, StateKey.presence("only claimed", 1).set(MqttPresence.getDefaultInstance()));
        logs.append(MQTT_RETAINED, Shards.COMMON, MessageRecords.record(message("removed", "on")));
        logs.append(MQTT_RETAINED, Shards.COMMON, removal("removed"));
        return logs;
    }

    private static Message message(String topic, String payload) {
        return new Message(topic, ByteString.copyFromUtf8(payload), 2, true, Message.Properties.NONE, "sensor");
    }

    private static LogRecord removal(String topic) {
        return new LogRecord(ByteString.copyFromUtf8(topic), null, List.of());
    }

    /** The two internal topics, in the heap. */
    private static final class Logs implements ShardMigration.Topics {
        private final Map<TopicPartition, List<LogRecord>> partitions = new HashMap<>();
        private int writesLeft;
        int writes;

        /** Runs the migration in a node that is killed after so many writes. Returns whether it has finished. */
        boolean migrate(int writesMax) {
            writesLeft = writesMax;
            return new ShardMigration(this, 1, Runnable::run)
                    .run()
                    .handle((done, failure) -> failure == null)
                    .toCompletableFuture()
                    .join();
        }

        /** Stores a session that is online, in the form of level 4. */
        void connect(String clientId, EpochOffset... position) {
            int generation = log(MQTT_STATE, Shards.COMMON).size();
            MqttSession.Builder session = MqttSession.newBuilder().setSequence(1);
            for (EpochOffset each : position) session.addPosition(Offsets.stored(ROUTED, each));
            MqttPresence online = MqttPresence.newBuilder()
                    .setPhase(MqttPresence.Phase.PHASE_ONLINE)
                    .setGeneration(generation)
                    .setSessionExpirySeconds(-1)
                    .build();
            append(Shards.COMMON, StateKey.presence(clientId, 1).set(MqttPresence.getDefaultInstance()));
            append(Shards.COMMON, StateKey.session(clientId, 1).set(session.build()));
            append(Shards.COMMON, StateKey.presence(clientId, 1).set(online));
        }

        void append(int partition, StateChange change) {
            append(MQTT_STATE, partition, change.record());
        }

        void append(String topic, int partition, LogRecord record) {
            List<LogRecord> log = log(topic, partition);
            log.add(record.at(log.size(), 0));
        }

        List<LogRecord> log(String topic, int partition) {
            return partitions.computeIfAbsent(new TopicPartition(topic, partition), first -> new ArrayList<>());
        }

        SessionTable sessions(int shard) {
            SessionTable table = new SessionTable(shard);
            table.apply(log(MQTT_STATE, shard), UnaryOperator.identity(), token -> false, owners -> {});
            return table;
        }

        Owner owner(String clientId) {
            return Objects.requireNonNull(
                    sessions(Shards.of(clientId)).get(clientId).current());
        }

        List<EpochOffset> position(String clientId) {
            return Objects.requireNonNull(owner(clientId).checkpoint()).session().getPositionList().stream()
                    .map(Offsets::offset)
                    .toList();
        }

        RetainedMessages retained(int shard) {
            RetainedMessages messages = new RetainedMessages(HeapTable::new);
            RetainedTable table = new RetainedTable(messages, (message, bytes) -> true);
            log(MQTT_RETAINED, shard).forEach(record -> table.readSaved(record, 0));
            return messages;
        }

        @Nullable
        Message value(String topic) {
            RetainedMessage retained = retained(Shards.of(topic)).get(topic);
            return retained == null ? null : retained.message();
        }

        boolean isMarked() {
            return log(MQTT_STATE, Shards.COMMON).stream()
                    .anyMatch(record -> record.keyText().equals(StateKey.SPREAD.text()));
        }

        @Override
        public CompletionStage<Void> read(String topic, IntPredicate wanted, Consumer<LogRecord> each) {
            for (int partition = 0; partition <= Shards.COUNT; partition++)
                if (wanted.test(partition)) log(topic, partition).forEach(each);
            return completedFuture(null);
        }

        @Override
        public CompletionStage<Void> write(String topic, int partition, List<LogRecord> records) {
            if (writesLeft-- <= 0) return failedFuture(new IllegalStateException("the node was killed"));
            writes++;
            records.forEach(record -> append(topic, partition, record));
            return completedFuture(null);
        }

        @Override
        public CompletionStage<Boolean> areShardsOpen() {
            return completedFuture(isMarked());
        }

        @Override
        public CompletionStage<Map<TopicIdPartition, EpochOffset>> routedEnds() {
            return completedFuture(Map.of(ROUTED, END));
        }
    }
}
