package akkord.protocol.door.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class NamelessTopicsTest {

    @Test
    void thousandsOfUnknownIdsKeepTheirOrderAndGetNoName() {
        MetadataResponseData response = new MetadataResponseData();

        NamelessTopics.addAll(response.topics(), topics(), MetadataResponseTopic::name, MetadataResponseTopic::setName);

        assertThat(List.copyOf(response.topics())).isEqualTo(topics());
    }

    private static List<MetadataResponseTopic> topics() {
        return IntStream.range(0, 10_000)
                .mapToObj(i ->
                        new MetadataResponseTopic().setTopicId(new Uuid(1, i)).setName(i == 7 ? "known" : null))
                .toList();
    }
}
