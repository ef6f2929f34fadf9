package akkord.protocol.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaGoalsTest {

    @Test
    void theDefaultTopicsOfDoorsGainReplicasWithoutARecordedGoal() {
        Map<String, TopicImage> withMqtt = Map.of("__mqtt_state", topic("__mqtt_state"));

        assertThat(ReplicaGoals.of(topic("amq.topic"), Map.of(), 3)).isEqualTo(3);
        assertThat(ReplicaGoals.of(topic("mqtt"), withMqtt, 3)).isEqualTo(3);
        assertThat(ReplicaGoals.of(topic("mqtt"), Map.of(), 3)).isZero();
        assertThat(ReplicaGoals.of(topic("orders"), withMqtt, 3)).isZero();
    }

    private static TopicImage topic(String name) {
        return new TopicImage(name, new TopicId(1, 1), false, Map.of(), List.of());
    }
}
