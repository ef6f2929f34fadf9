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
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
            shards.get(Shards.of(topic) - 1).set(retained(topic));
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

    @Test
    void filtersThatShareASearchFindWhatEachFindsAlone() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            RetainedMessages shard =
                    shardWith(Stream.generate(() -> name(random)).limit(20));
            List<String> filters = Stream.generate(() -> random.nextInt(20) == 0
                            ? List.of("#", "/#", "+").get(random.nextInt(3))
                            : name(random) + (random.nextBoolean() ? "/#" : ""))
                    .limit(4)
                    .toList();

            assertThat(keys(shard, filters))
                    .as("%s", filters)
                    .isEqualTo(filters.stream()
                            .flatMap(filter -> keys(shard, List.of(filter)).stream())
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    @Test
    void filtersWithoutAPlusSkipTheTopicsBetweenThem() {
        RetainedMessages shard = shardWith(IntStream.range(0, 5000).mapToObj(number -> "fleet/" + number));

        assertThat(keys(shard, List.of("fleet/1", "fleet/3000/#", "fleet/999"))).hasSize(3);
    }

    private static String name(Random random) {
        String name = random.ints(1 + random.nextInt(3), 0, 5)
                .mapToObj(List.of("", "a", "a!", "ab", "$a")::get)
                .collect(Collectors.joining("/"));
        return name.isEmpty() ? "b" : name;
    }

    private static RetainedMessages shardWith(Stream<String> topics) {
        RetainedMessages shard = new RetainedMessages(HeapTable::new);
        topics.forEach(topic -> shard.set(retained(topic)));
        return shard;
    }

    private static RetainedMessage retained(String topic) {
        return new RetainedMessage(
                new Message(topic, ByteString.copyFromUtf8("1"), 0, true, Message.Properties.NONE, ""), null);
    }

    /** The keys of a search that needs only one page. */
    private static List<String> keys(RetainedMessages shard, List<String> filters) {
        var page = shard.search(new RetainedMessages.Matcher(filters), "");
        assertThat(page.hasScannedTo()).isFalse();
        return page.getEntriesList().stream().map(entry -> entry.getKey()).toList();
    }
}
