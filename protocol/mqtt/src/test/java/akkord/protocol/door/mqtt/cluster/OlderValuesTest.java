package akkord.protocol.door.mqtt.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import com.google.common.collect.ImmutableSortedMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OlderValuesTest {

    private static final TopicId DEFAULT = new TopicId(1, 1);
    private static final TopicId PLANT = new TopicId(1, 2);
    private static final TopicIdPartition FIRST = new TopicIdPartition(DEFAULT, 0);

    private final KnownOffsets known = new KnownOffsets();
    private final Map<String, TopicImage> topics = new HashMap<>();
    private final Routes routes = new Routes(
            "mqtt",
            List.of(MqttStoredRoute.newBuilder()
                    .setFilter("plant/#")
                    .setTopic("plant")
                    .build()));
    private final OlderValues order = new OlderValues(known, 16, topics::get, () -> routes, count -> IntStream.empty());

    @Test
    void aValueFollowsAllRecordsOfAFormerLeaderUntilTheNodeKnowsTheirEnd() {
        setTopic("mqtt", DEFAULT, 1, Map.of());
        readFirstPartition();
        assertThat(predecessors("lamp")).containsExactly(Predecessor.endOfEpoch(FIRST, 0), new Predecessor(FIRST, 4));

        setTopic("mqtt", DEFAULT, 2, Map.of());
        assertThat(predecessors("lamp")).contains(Predecessor.endOfEpoch(FIRST, 1));

        known.leaderFound(FIRST, new LeaderEpochs(2, ImmutableSortedMap.of(0, 8L)));
        assertThat(predecessors("lamp")).containsExactly(new Predecessor(FIRST, 7));
    }

    @Test
    void aValueFollowsAFormerLeaderAlsoUnderARuleByKeyBecauseTheRuleMayBeNew() {
        setTopic("mqtt", DEFAULT, 1, Map.of("akkord.routing.by", "key"));
        setTopic("plant", PLANT, 0, Map.of());
        assertThat(predecessors("plant/valve")).containsExactly(Predecessor.endOfEpoch(FIRST, 0));

        readFirstPartition();
        assertThat(predecessors("plant/valve"))
                .containsExactly(Predecessor.endOfEpoch(FIRST, 0), new Predecessor(FIRST, 4));
        assertThat(predecessors("lamp")).containsExactly(Predecessor.endOfEpoch(FIRST, 0), new Predecessor(FIRST, 4));
    }

    @Test
    void anOutageOfAnotherRouteAndALossInAnotherPartitionChangeNothing() {
        setTopic("mqtt", DEFAULT, 0, Map.of());
        setTopic("plant", PLANT, 1, Map.of());
        readFirstPartition();
        known.truncated(new TopicIdPartition(DEFAULT, 1), 0);

        assertThat(predecessors("lamp")).containsExactly(new Predecessor(FIRST, 4));
    }

    private void readFirstPartition() {
        known.leaderFound(FIRST, LeaderEpochs.FIRST);
        known.reached(FIRST, 4);
    }

    private void setTopic(String name, TopicId id, int epochOfFirst, Map<String, String> config) {
        topics.put(name, new TopicImage(name, id, false, config, List.of(partition(epochOfFirst), partition(0))));
    }

    private static PartitionImage partition(int epoch) {
        List<Integer> none = List.of();
        return new PartitionImage(1, epoch, 0, List.of(1), List.of(1), none, none, none, none, false, false);
    }

    private List<Predecessor> predecessors(String name) {
        LogRecord record = order.follow(
                new LogRecord(null, null, List.of()),
                name,
                "device",
                new TopicPartition(routes.topicOf(name), 1),
                List.of());
        return PublisherOrder.parse(record.headers().get(0).valueOrEmpty().toStringUtf8());
    }
}
