package akkord.protocol.door.mqtt.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PublisherOrderTest {

    @Test
    void aRestoredMessageWaitsOnlyForRecordsThatWereRestored() {
        TopicId former = new TopicId(1, 1);
        TopicId present = new TopicId(2, 2);
        MqttSharePosition ends =
                Offsets.storedPosition(Map.of(new TopicIdPartition(present, 0), new EpochOffset(10, 0)));
        List<Predecessor> named = PublisherOrder.parse(former + ":0:3,:0:50,:0:e2,:1:4," + present + ":0:60");

        assertThat(PublisherOrder.translate(named, Map.of(former, ends)))
                .isEqualTo(PublisherOrder.parse(present + ":0:3,:0:9,:0:60"));
    }
}
