package akkord.system.http;

import static akkord.system.http.Http.json;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class HttpStreamsTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private final Http http = NODE.http();

    @Test
    void aStreamThatBeganAtTheEndAndSawNothingGoesOnFromThere() throws IOException {
        http.produce("quiet", 0, 0, 2);
        String position;
        try (Events first = http.events("/topics/quiet/stream?from=end")) {
            position = first.next().id();
        }
        http.produce("quiet", 0, 2, 4);
        try (Events again = http.with("Last-Event-ID", position).events("/topics/quiet/stream?from=end")) {
            assertThat(again.numbers(2)).containsExactly(2, 3);
        }
    }

    @Test
    void aPartitionThatIsAddedIsReadFromItsBeginningAndNothingElseAgain() throws IOException {
        http.produce("growing", 0, 0, 2);
        try (Events events = http.events("/topics/growing/stream?from=0:1")) {
            assertThat(events.numbers(1)).containsExactly(1);
            NODE.grow("growing", 2);
            http.produce("growing", 1, 2, 4);
            assertThat(events.numbers(2)).containsExactly(2, 3);
            assertThat(events.lastId()).startsWith("0:2,1:2@");
        }
        try (Events chosen = http.events("/topics/growing/stream?from=beginning&partitions=1")) {
            assertThat(chosen.numbers(2)).containsExactly(2, 3);
        }
    }

    @Test
    void recordsThatWereDeletedMeanwhileAreToldOf() throws IOException {
        http.produce("cut", 0, 0, 5);
        NODE.deleteBefore("cut", 3);
        try (Events events = http.events("/topics/cut/stream?from=0:1")) {
            Events.Event gap = events.next();
            assertThat(gap.name()).isEqualTo("gap");
            assertThat(gap.data()).isEqualTo(json("{'partition':0,'from':1,'to':3}"));
            assertThat(events.numbers(2)).containsExactly(3, 4);
        }
        http.get("/topics/cut/stream?from=0:6").refused(416, "ends at offset 5");
        http.get("/topics/cut/stream?from=1:0").refused(40402, "0 to 0");
        http.get("/topics/cut/stream?from=yesterday").refused(400, "beginning, end");
        http.get("/topics/cut/socket").refused(426, "WebSocket");
    }

    @Test
    void aPositionMeansNothingInAnotherTopicOfTheSameName() throws IOException {
        http.produce("replaced", 0, 0, 1);
        try (Events events = http.events("/topics/replaced/stream?from=beginning")) {
            events.records(1);
            NODE.delete("replaced");
            assertThat(events.next().name()).isEqualTo("failure");
            assertThat(events.next().name()).isEqualTo("end");
            http.produce("replaced", 0, 0, 5);
            http.with("Last-Event-ID", events.lastId())
                    .get("/topics/replaced/stream")
                    .refused(410, "another topic");
        }
    }

    @Test
    void recordsThatAreLargerThanAllRoomAreGivenToOneReaderAfterTheOther() throws IOException {
        String large = "x".repeat(400_000);
        http.produce("large", 0, 0, 3000);
        for (int i = 0; i < 2; i++)
            http.post("/topics/large", "{'records':[{'value':'" + large + "'}]}")
                    .succeeded();
        http.produce("large", 0, 3000, 3001);
        try (Events one = http.events("/topics/large/stream?from=beginning");
                Events other = http.events("/topics/large/stream?from=beginning");
                RestConsumer consumer = RestConsumer.of(http, "large").subscribe("large")) {
            var streams = Stream.of(one, other)
                    .map(events -> Http.beside(() -> events.records(3003)))
                    .toList();
            assertThat(consumer.take(3003)).hasSize(3003).endsWith(2999, 0, 0, 3000);
            for (var stream : streams) {
                List<JsonNode> records = Http.await(stream);
                assertThat(records).map(record -> record.path("offset").asInt()).isEqualTo(Http.numbers(0, 3003));
                assertThat(records.get(3001).path("value").asText()).isEqualTo(large);
            }
        }
    }

    @Test
    void aPartitionWithMoreThanThereIsRoomForDoesNotKeepTheOthersWaiting() throws IOException {
        NODE.create("turns", 2);
        http.produce("turns", 0, 0, 20_000);
        http.produce("turns", 1, -1, 0);
        try (Events events = http.events("/topics/turns/stream?from=beginning")) {
            assertThat(events.numbers(10_000)).contains(-1);
        }
    }

    @Test
    void tooManyTabsAreTurnedAwayWhileAllElseGoesOnAndClosedOnesMakeRoom() throws IOException {
        NODE.create("tabs", 1);
        for (int round = 0; round < 2; round++) {
            List<Events> tabs = new ArrayList<>();
            try {
                while (tabs.size() < HttpNode.STREAMS_MAX)
                    Eventually.holds("there is room", Http.PATIENCE, () -> {
                        Events tab = http.events("/topics/tabs/stream");
                        return tab.status() == 200 && tab.next().name().equals("start") && tabs.add(tab);
                    });
                http.get("/topics/tabs/stream").refused(503, "streams-max");
                http.produce("tabs", 0, round, round + 1);
                for (Events tab : tabs) assertThat(tab.numbers(1)).containsExactly(round);
            } finally {
                for (Events tab : tabs) tab.close();
            }
        }
        Eventually.holds("there is room for the next test", Http.PATIENCE, () -> {
            try (Events one = http.events("/topics/tabs/stream");
                    Events two = http.events("/topics/tabs/stream")) {
                return one.status() == 200 && two.status() == 200;
            }
        });
    }
}
