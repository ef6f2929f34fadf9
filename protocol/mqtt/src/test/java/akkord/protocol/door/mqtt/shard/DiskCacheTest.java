package akkord.protocol.door.mqtt.shard;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.SessionRecords;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.SortedTable;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.services.client.EpochOffset;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCacheTest {

    private static final int HEAP_BYTES = 256 << 10;

    private static final SortedTable.Codec<String> TEXT = new SortedTable.Codec<>() {
        @Override
        public ByteString encode(String value) {
            return ByteString.copyFromUtf8(value);
        }

        @Override
        public String decode(String key, ByteString bytes) {
            return bytes.toStringUtf8();
        }

        @Override
        public long weight(String value) {
            return value.length();
        }
    };

    @Test
    void aTableActsAsOneInTheHeapWhileItsHeapAndItsFilesStayBounded(@TempDir Path parent) throws IOException {
        Path folder = parent.resolve("cache");
        Random random = new Random(1);
        SortedTable<String> model = new HeapTable<>(TEXT);
        try (DiskCache cache = new DiskCache(folder, HEAP_BYTES)) {
            SortedTable<String> table = cache.create(TEXT);
            DiskCache.Table<String> other = cache.create(TEXT);
            for (int step = 0; step < 30_000; step++) {
                String key = "a\0" + random.nextInt(4000);
                String value = step + "x".repeat(random.nextInt(100) == 0 ? 40_000 : 300);
                assertThat(table.get(key)).isEqualTo(model.get(key));
                assertThat(table.weight(key)).isEqualTo(model.weight(key));
                assertThat(table.higherKey(key)).isEqualTo(model.higherKey(key));
                if (random.nextInt(4) == 0) List.of(table, model).forEach(each -> each.remove(key));
                else List.of(table, model).forEach(each -> each.put(key, value));
                if (step < 3000) other.put(key, value);
                if (step == 3000) other.drop();
                assertThat(cache.heapBytes()).isLessThanOrEqualTo(HEAP_BYTES);
            }
            try (Stream<Path> files = Files.walk(folder)) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .as("the files of 2 MB of values")
                        .isBetween(1L << 20, 10L << 20);
            }
        }
        assertThat(folder).doesNotExist();
    }

    /** {@code -Dakkord.mqtt.devices=1000000} loads a whole fleet, one shard after the other, as a starting node does. */
    @Test
    void aFleetsSessionsAndRetainedMessagesComeBackFromTheDisk(@TempDir Path folder) {
        int devices = Integer.getInteger("akkord.mqtt.devices", 6000);
        int perShard = devices / Shards.COUNT;
        MqttSession.Builder session = MqttSession.newBuilder().setSequence(1);
        for (int partition = 0; partition < 3; partition++)
            session.addPosition(
                    Offsets.stored(new TopicIdPartition(new TopicId(1, 1), partition), new EpochOffset(1, 0)));
        MqttPresence offline = MqttPresence.newBuilder()
                .setPhase(MqttPresence.Phase.PHASE_OFFLINE)
                .setSessionExpirySeconds(-1)
                .setPrincipal("User:ANONYMOUS")
                .build();
        List<Integer> numbers =
                new ArrayList<>(IntStream.range(0, perShard).boxed().toList());
        Collections.shuffle(numbers, new Random(1));
        try (DiskCache cache = new DiskCache(folder.resolve("cache"), 21L * devices)) {
            for (int shard : Shards.SPREAD) {
                SessionTable sessions =
                        new SessionTable(new SessionRecords(shard, ClientPacket.FOREVER_SECONDS), cache::create);
                RetainedMessages retained = new RetainedMessages(cache::create);
                for (int number : numbers) {
                    session.clearSubscriptions().addSubscriptionsBuilder().setFilter("commands/" + number);
                    sessions.apply(0, StateKey.session("device" + number, 1).set(session.build()));
                    sessions.apply(1, StateKey.presence("device" + number, 1).set(offline));
                    retained.set(state(number));
                }

                assertThat(List.of(sessions.totals().getSessions(), retained.count()))
                        .containsOnly((long) perShard);
                for (int number : numbers.subList(0, 100)) {
                    Owner owner = Objects.requireNonNull(
                            sessions.get("device" + number).current());
                    assertThat(Objects.requireNonNull(owner.checkpoint())
                                    .session()
                                    .getSubscriptions(0)
                                    .getFilter())
                            .isEqualTo("commands/" + number);
                    assertThat(retained.get("state/" + number)).isEqualTo(state(number));
                }
            }

            assertThat(folder.resolve("cache/tables").toFile().length()).isBetween(200L * devices, 2000L * devices);
        }
    }

    private static RetainedMessage state(int number) {
        Message message = new Message(
                "state/" + number,
                ByteString.copyFrom(new byte[100]),
                1,
                true,
                Message.Properties.NONE,
                "device" + number);
        return new RetainedMessage(message, new Origin(new TopicIdPartition(new TopicId(1, 1), 0), number));
    }
}
