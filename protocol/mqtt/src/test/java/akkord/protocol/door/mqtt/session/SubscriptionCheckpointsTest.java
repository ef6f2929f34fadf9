package akkord.protocol.door.mqtt.session;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SubscriptionCheckpointsTest {

    private final SubscriptionCheckpoints checkpoints = new SubscriptionCheckpoints();
    private final Map<String, Subscription> byFilter = new LinkedHashMap<>();
    private @Nullable Checkpoint stored;
    private long sequence;

    @Test
    void subscribingOneByOneWritesLittleAndAnUnchangedSessionAlmostNothing() throws Exception {
        long bytes = 0;
        for (int number = 0; number < 5000; number++) {
            subscribe("devices/" + number + "/command", Map.of());
            bytes += store();
        }
        assertThat(bytes).isLessThan(20_000_000);
        assertRestored();

        bytes = 0;
        for (int message = 0; message < 400; message++) bytes += store();
        assertThat(bytes).isLessThan(500_000);
    }

    @Test
    void theFiltersOfOneSubscribeShareTheirStart() throws Exception {
        Map<TopicIdPartition, EpochOffset> start = start(256, 7);
        for (int number = 0; number < 10_000; number++) subscribe("devices/" + number, start);
        assertThat(store()).isLessThan(300_000);
        assertRestored();
    }

    @Test
    void everyCheckpointRestoresTheSubscriptions() throws Exception {
        Random random = new Random(1);
        for (int step = 0; step < 1000; step++) {
            String filter =
                    (random.nextInt(40) == 0 ? "$share/group/" : "") + "a/rather/long/filter/" + random.nextInt(100);
            Subscription known = byFilter.get(filter);
            if (known == null) subscribe(filter, start(random.nextInt(3), step));
            else if (random.nextBoolean()) byFilter.remove(filter);
            else known.retainedAfter = "topic" + step;
            store();
            assertRestored();
            Checkpoint last = Objects.requireNonNull(stored);
            assertThat(last.shared()).hasSize((int)
                    byFilter.values().stream().filter(Subscription::isShared).count());
        }
    }

    private void subscribe(String filter, Map<TopicIdPartition, EpochOffset> start) {
        Subscription subscription = new Subscription(
                MqttStoredSubscription.newBuilder().setFilter(filter).setQos(1).build());
        subscription.start = start;
        byFilter.put(filter, subscription);
    }

    private int store() throws Exception {
        MqttSession.Builder session = MqttSession.newBuilder().setSequence(++sequence);
        checkpoints.store(byFilter, session);
        StateKey key = session.getBaseSequence() == 0 ? StateKey.session("a", 1) : StateKey.changes("a", 1);
        stored = Checkpoint.after(stored, key.set(session.build()));
        return session.build().getSerializedSize();
    }

    private void assertRestored() {
        Checkpoint last = Objects.requireNonNull(stored);
        assertThat(last.sequence()).isEqualTo(sequence);
        assertThat(fields(SubscriptionCheckpoints.restore(last.session()))).isEqualTo(fields(byFilter.values()));
    }

    private static Map<String, List<Object>> fields(Collection<Subscription> all) {
        return all.stream()
                .collect(Collectors.toMap(
                        each -> each.filter, each -> List.of(each.stored().build(), each.start)));
    }

    private static Map<TopicIdPartition, EpochOffset> start(int partitions, long offset) {
        return IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(
                        number -> new TopicIdPartition(new TopicId(1, 1), number),
                        number -> new EpochOffset(offset, 0)));
    }
}
