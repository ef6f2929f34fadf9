package akkord.protocol.door.mqtt.session;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.Pages;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetainedSearchTest {
    private static final int DEVICES = 50_000;

    @Test
    void aThousandFiltersShareOnePassThatAnotherSearchContinues() {
        List<RetainedMessages> shards = Shards.SPREAD.stream()
                .map(shard -> new RetainedMessages(HeapTable::new))
                .toList();
        for (int number = 0; number < DEVICES; number++) {
            String topic = "fleet/" + number + "/alarm" + number % 2000;
            shards.get(Shards.of(topic) - 1)
                    .set(new RetainedMessage(
                            new Message(topic, ByteString.copyFromUtf8("1"), 0, true, Message.Properties.NONE, ""), 0));
        }
        List<Subscription> subscriptions = IntStream.range(0, 1000)
                .mapToObj(number -> new Subscription(MqttStoredSubscription.newBuilder()
                        .setFilter("fleet/+/alarm" + number)
                        .setRetainedAfter("")
                        .build()))
                .toList();

        List<String> topics = new ArrayList<>();
        RetainedSearch search = new RetainedSearch(subscriptions);
        for (int step = 0; step < 2 * DEVICES && !search.isDone(); step++) {
            if (step == DEVICES / 4) search = new RetainedSearch(subscriptions);
            if (search.needsPage()) {
                RetainedMessages.Matcher matcher = new RetainedMessages.Matcher(search.filters());
                String after = search.after();
                search.accept(Pages.merge(shards.stream()
                        .map(shard -> shard.search(matcher, after))
                        .toList()));
            }
            RetainedSearch.Found found = search.step();
            if (found != null) topics.add(found.retained().message().topic());
        }

        assertThat(search.isDone()).isTrue();
        assertThat(topics).hasSize(DEVICES / 2).doesNotHaveDuplicates();
    }
}
