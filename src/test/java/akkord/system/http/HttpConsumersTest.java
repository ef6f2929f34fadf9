package akkord.system.http;

import static akkord.system.http.Http.json;
import static akkord.system.http.Http.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class HttpConsumersTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private static final String BY_HAND = "'auto.commit.enable':'false'";

    private final Http http = NODE.http();

    @Test
    void whatWasGivenIsCommittedOnlyWhenTheClientComesBack() {
        http.produce("auto", 0, 0, 5);
        try (RestConsumer first = RestConsumer.of(http, "auto").subscribe("auto")) {
            assertThat(first.take(5)).isEqualTo(numbers(0, 5));
            assertThat(committed(first)).containsExactly("0");
            http.produce("auto", 0, 5, 8);
            assertThat(first.get("/records?max_bytes=1"))
                    .isEqualTo(json("[{'topic':'auto','key':null,'value':5,'partition':0,'offset':5}]"));
            assertThat(committed(first)).containsExactly("5");
        }
        try (RestConsumer second = RestConsumer.of(http, "auto").subscribe("auto")) {
            assertThat(second.take(2)).containsExactly(6, 7);
        }
    }

    @Test
    void aCommitNamesTheLastRecordThatIsDoneWith() {
        http.produce("manual", 0, 0, 5);
        try (RestConsumer first =
                RestConsumer.of(http, "manual", "'auto.commit.enable':'false'").subscribe("manual")) {
            first.take(5);
            first.post("/offsets", "{'offsets':[{'topic':'manual','partition':0,'offset':2}]}")
                    .succeeded();
            assertThat(first.poll(1000)).isEmpty();
        }
        try (RestConsumer second =
                RestConsumer.of(http, "manual", "'auto.commit.enable':false").subscribe("manual")) {
            assertThat(second.take(2)).containsExactly(3, 4);
            second.post("/offsets", "").succeeded();
            assertThat(http.send("GET", second.base() + "/offsets", "{'partitions':[{'topic':'manual','partition':0}]}")
                            .json())
                    .isEqualTo(json("{'offsets':[{'topic':'manual','partition':0,'offset':5,'metadata':''}]}"));
        }
    }

    @Test
    void membersThatRebalanceInTheMiddleOfReadingShareNoRecordAndMissNone() {
        NODE.create("shared", 2);
        http.produce("shared", 0, 0, 2000);
        http.produce("shared", 1, 2000, 4000);
        List<Integer> read = new ArrayList<>();
        try (RestConsumer first = RestConsumer.of(http, "shared").subscribe("shared")) {
            Eventually.holds("the first reads", Http.PATIENCE, () -> read.addAll(first.poll(1)));
            try (RestConsumer second = RestConsumer.of(http, "shared").subscribe("shared")) {
                Eventually.holds("both have a partition", Http.PATIENCE, () -> {
                    read.addAll(first.poll(1));
                    return first.partitions() == 1 && second.partitions() == 1;
                });
                Eventually.holds("all is read", Http.PATIENCE, () -> {
                    read.addAll(first.poll(1 << 20));
                    read.addAll(second.poll(1 << 20));
                    return read.size() >= 4000;
                });
            }
        }
        assertThat(read.stream().filter(n -> n < 2000).toList()).isEqualTo(numbers(0, 2000));
        assertThat(read.stream().filter(n -> n >= 2000).toList()).isEqualTo(numbers(2000, 4000));
    }

    @Test
    void chosenPartitionsAreReadFromWhereTheClientSays() {
        String partition = "{'partitions':[{'topic':'chosen','partition':0}]}";
        http.produce("chosen", 0, 0, 5);
        try (RestConsumer consumer = RestConsumer.of(http, "chosen", "'auto.offset.reset':'latest'")) {
            consumer.post("/assignments", partition).succeeded();
            assertThat(consumer.get("/assignments")).isEqualTo(json(partition));
            http.produce("chosen", 0, 5, 6);
            assertThat(consumer.take(1)).containsExactly(5);
            consumer.post("/positions", "{'offsets':[{'topic':'chosen','partition':0,'offset':4}]}")
                    .succeeded();
            assertThat(consumer.take(2)).containsExactly(4, 5);
            consumer.post("/positions/beginning", partition).succeeded();
            assertThat(consumer.poll(1)).containsExactly(0);
            consumer.post("/positions/end", partition).succeeded();
            consumer.post("/subscription", "{'topics':['chosen']}").refused(40903, "not both");
        }
        http.produce("chosen", 0, 6, 9);
        try (RestConsumer next = RestConsumer.of(http, "chosen")) {
            next.post("/assignments", partition).succeeded();
            assertThat(next.poll(1)).containsExactly(6);
            NODE.deleteBefore("chosen", 8);
            assertThat(next.take(1)).containsExactly(8);
        }
    }

    @Test
    void whatWasReadOfADeletedTopicIsNotCommittedForTheNextOfItsName() {
        String partition = "{'partitions':[{'topic':'anew','partition':0}]}";
        http.produce("anew", 0, 0, 5);
        try (RestConsumer first = RestConsumer.of(http, "anew")) {
            first.post("/assignments", partition).succeeded();
            first.take(5);
            NODE.delete("anew");
            http.produce("anew", 0, 100, 110);
        }
        try (RestConsumer second = RestConsumer.of(http, "anew").subscribe("anew")) {
            assertThat(second.take(1)).startsWith(100);
        }
    }

    @Test
    void nobodyIsGivenAbortedRecordsOrMovedPastAnOpenTransaction() throws IOException {
        NODE.create("ledger", 1);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", NODE.node().kafkaServer(), "transactional.id", "ledger");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                RestConsumer consumer = RestConsumer.of(http, "ledger").subscribe("ledger");
                Events events = http.events("/topics/ledger/stream?from=beginning")) {
            producer.initTransactions();
            for (int value = 0; value < 3; value++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("ledger", Integer.toString(value)));
                producer.flush();
                if (value == 0) producer.commitTransaction();
                if (value == 1) producer.abortTransaction();
            }
            http.produce("ledger", 0, 3, 4);
            assertThat(consumer.take(1)).containsExactly(0);
            Eventually.holds(
                    "the group stands before the open transaction",
                    Http.PATIENCE,
                    () -> consumer.poll(1).isEmpty() && committed(consumer).equals(List.of("4")));

            producer.commitTransaction();

            assertThat(consumer.take(2)).containsExactly(2, 3);
            assertThat(events.numbers(3)).containsExactly(0, 2, 3);
        }
    }

    @Test
    void aPatternFindsTopicsThatAreMadeLater() {
        try (RestConsumer consumer = RestConsumer.of(http, "pattern")) {
            consumer.post("/subscription", "{'topic_pattern':'later-.*'}").succeeded();
            http.produce("later-a", 0, 0, 2);
            assertThat(consumer.take(2)).containsExactly(0, 1);
            http.produce("later-b", 0, 2, 4);
            assertThat(consumer.take(2)).containsExactly(2, 3);
            assertThat(consumer.get("/subscription")).isEqualTo(json("{'topics':['later-a','later-b']}"));
            http.delete(consumer.base() + "/subscription").succeeded();
            assertThat(consumer.partitions()).isZero();
        }
    }

    @Test
    void aRequestThatItsClientHasGivenUpOnTakesNoRecordsFromTheNext() {
        NODE.create("overtaken", 1);
        try (RestConsumer consumer = RestConsumer.of(http, "overtaken").subscribe("overtaken")) {
            var one = Http.beside(() -> consumer.get("/records?timeout=45000&details=true"));
            var other = Http.beside(() -> consumer.get("/records?timeout=45000&details=true"));
            assertThat(Http.await(one.applyToEither(other, JsonNode::size))).isZero();
            http.produce("overtaken", 0, 0, 3);
            assertThat(Http.await(one).size() + Http.await(other).size()).isEqualTo(3);
        }
    }

    @Test
    void recordsThatComeForAClientThatHasHungUpAreGivenToItsNextRequest() throws IOException {
        http.produce("hung-up", 0, 0, 1);
        try (RestConsumer consumer = RestConsumer.of(http, "hung-up").subscribe("hung-up")) {
            consumer.take(1);
            URI base = URI.create(consumer.base());
            try (Socket socket = new Socket(base.getHost(), base.getPort())) {
                socket.getOutputStream()
                        .write(("GET " + base.getPath() + "/records?timeout=45000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                .getBytes(UTF_8));
                Eventually.holds("the request waits", Http.PATIENCE, () -> committed(consumer)
                        .contains("1"));
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes()).isEmpty();
            }
            http.produce("hung-up", 0, 1, 3);
            // each has its turn behind a fetch of the request that waits
            assertThat(consumer.partitions() + consumer.partitions()).isEqualTo(2);

            assertThat(consumer.poll(1000)).containsExactly(1, 2);
        }
    }

    @Test
    void whatCannotBeDoneIsRefusedWithTheRestProxysCodes() {
        http.post("/consumers/wrong", "{'format':'thrift'}").refused(42204, "binary, json");
        http.post("/consumers/wrong", "{'auto.comit.enable':false}").refused(42204, "auto.comit.enable");
        http.get("/consumers/wrong/instances/nobody/records").refused(40403, "nobody");
        try (RestConsumer consumer = RestConsumer.of(http, "wrong", "'name':'a/b é'")) {
            http.post("/consumers/wrong", "{'name':'a/b é'}").refused(40902, "already");
            http.get(consumer.base() + "/records").refused(40903, "/subscription");
            http.with("Accept", "application/vnd.kafka.binary.v2+json")
                    .get(consumer.base() + "/records")
                    .refused(40601, "json");
            consumer.post("/subscription", "{'topic_pattern':'('}").refused(422, "missing closing");
            consumer.post("/positions", "{'timestamps':[{'topic':'t','partition':0,'timestamp':'noon'}]}")
                    .refused(422, "timestamp");
            http.get(consumer.base() + "/records?timeout=soon").refused(400, "timeout");
            consumer.post("/positions", "{'offsets':[{'topic':'t','partition':0,'offset':1}]}")
                    .refused(40903, "not assigned");
            assertThat(http.send("HEAD", consumer.base() + "/records", "").status())
                    .isEqualTo(405);
        }
    }

    @Test
    void aConsumerThatCommitsByHandCommitsNothingByPolling() {
        http.produce("by-hand", 0, 0, 3);
        try (RestConsumer consumer = RestConsumer.of(http, "by-hand", "'auto.offset.reset':'latest'", BY_HAND)
                .subscribe("by-hand")) {
            Eventually.holds(
                    "it has the partition",
                    Http.PATIENCE,
                    () -> consumer.poll(1).isEmpty() && consumer.partitions() == 1);
            assertThat(consumer.poll(1)).isEmpty();
            assertThat(committed(consumer)).isEmpty();

            assertThat(consumer.post("/offsets", "").succeeded()).isEqualTo(json("[]"));
            assertThat(committed(consumer)).containsExactly("3");
        }
    }

    @Test
    void aConsumerSeeksByTime() {
        NODE.create("timed", 2);
        long second = System.currentTimeMillis() / 1000 - 600;
        http.produce("timed", 1, 10, 12);
        for (int value = 0; value < 3; value++)
            http.post(
                            "/topics/timed/partitions/1",
                            "{'records':[{'partition':'0','value':%d,'timestamp':%d}]}"
                                    .formatted(value, (second + 100 * value) * 1000))
                    .succeeded();
        String seek = "'timestamps':[{'topic':'timed','partition':0,'timestamp':%s}]";
        try (RestConsumer consumer = RestConsumer.of(http, "timed", "'auto.offset.reset':'latest'")) {
            consumer.post(
                            "/assignments",
                            "{'partitions':[{'topic':'timed','partition':0},{'topic':'timed','partition':1}]}")
                    .succeeded();
            consumer.post("/positions", "{" + seek.formatted("'" + Instant.ofEpochSecond(second + 1) + "'") + "}")
                    .succeeded();
            assertThat(consumer.take(2)).containsExactly(1, 2);
            consumer.post(
                            "/positions",
                            "{'offsets':[{'topic':'timed','partition':1,'offset':'1'}]," + seek.formatted(second + 200)
                                    + "}")
                    .succeeded();
            assertThat(consumer.take(2)).containsExactlyInAnyOrder(2, 11);
            consumer.post("/positions", "{" + seek.formatted(second + 86_400) + "}")
                    .succeeded();
            http.produce("timed", 0, 3, 4);
            assertThat(consumer.take(1)).containsExactly(3);
        }
    }

    @Test
    void aConsumerMayBeginSomeTimeBackOrNowhere() {
        long old = System.currentTimeMillis() - 7_200_000;
        http.post("/topics/reset", "{'records':[{'value':0,'timestamp':" + old + "}]}")
                .succeeded();
        http.produce("reset", 0, 1, 3);
        try (RestConsumer recent = RestConsumer.of(http, "recent", "'auto.offset.reset':'by_duration:PT1H'")
                .subscribe("reset")) {
            assertThat(recent.take(2)).containsExactly(1, 2);
        }
        try (RestConsumer strict =
                RestConsumer.of(http, "strict", "'auto.offset.reset':'none'").subscribe("reset")) {
            http.get(strict.base() + "/records?timeout=45000").refused(40903, "auto.offset.reset is none");
            strict.post("/positions", "{'offsets':[{'topic':'reset','partition':0,'offset':2}]}")
                    .succeeded();
            assertThat(strict.take(1)).containsExactly(2);
        }
    }

    @Test
    void aCommitKeepsItsMetadata() {
        http.produce("noted", 0, 0, 1);
        String commit = "{'offsets':[{'topic':'noted','partition':0,'offset':0,'metadata':'%s'}]}";
        try (RestConsumer consumer = RestConsumer.of(http, "noted", BY_HAND)) {
            consumer.post("/offsets", commit.formatted("outside")).succeeded();
            assertThat(consumer.get("/offsets").findValuesAsText("metadata")).containsExactly("outside");
            consumer.subscribe("noted");
            Eventually.holds("it has the partition", Http.PATIENCE, () -> consumer.partitions() == 1);
            consumer.post("/offsets", commit.formatted("member")).succeeded();
            assertThat(consumer.get("/offsets").findValuesAsText("metadata")).containsExactly("member");
        }
    }

    @Test
    void aChosenPartitionNeedNotExistYet() {
        http.produce("present", 0, 0, 1);
        try (RestConsumer consumer = RestConsumer.of(http, "early")) {
            consumer.post(
                            "/assignments",
                            "{'partitions':[{'topic':'coming','partition':0},{'topic':'present','partition':0},{'topic':'present','partition':9}]}")
                    .succeeded();
            assertThat(consumer.take(1)).containsExactly(0);
            http.produce("coming", 0, 1, 2);
            assertThat(consumer.take(1)).containsExactly(1);
        }
    }

    @Test
    void aRequestWaitsForTheMinimumOfBytesOrItsTimeout() {
        http.produce("minimum", 0, 0, 1);
        try (RestConsumer consumer = RestConsumer.of(http, "minimum", "'fetch.min.bytes':5")) {
            consumer.post("/assignments", "{'partitions':[{'topic':'minimum','partition':0}]}")
                    .succeeded();
            assertThat(consumer.get("/records?timeout=300")).hasSize(1);
            http.produce("minimum", 0, 1, 2);
            var waiting = Http.beside(() -> consumer.get("/records?timeout=45000"));
            Eventually.holds("the request has begun", Http.PATIENCE, () -> committed(consumer)
                    .contains("1"));
            assertThat(consumer.partitions()).isOne();
            http.produce("minimum", 0, 2, 6);
            assertThat(Http.await(waiting)).hasSize(5);
        }
    }

    @Test
    void whatTheRestProxyToleratesIsTolerated() {
        http.produce("lenient", 0, 0, 3);
        Http avro = http.with("Content-Type", "application/vnd.kafka.avro.v2+json");
        try (RestConsumer consumer =
                RestConsumer.of(avro, "lenient", "'id':'wins'", "'name':'loses'", "'requestWaitMs':45000")) {
            assertThat(consumer.base()).endsWith("/wins");
            consumer.post("/subscription", "{'topics':['lenient'],'topic_pattern':'other'}")
                    .succeeded();
            consumer.post("/subscription", "{}").succeeded();
            assertThat(consumer.get("/records?timeout=-1&max_bytes=0")).hasSize(3);
            consumer.post("/positions", "{}").succeeded();
            consumer.post("/subscription", "{'topics':[]}").succeeded();
            consumer.post("/assignments", "{'partitions':[{'topic':'lenient','partition':0}]}")
                    .succeeded();
        }
    }

    @Test
    void theBaseUriHasTheAddressThatTheClientHasUsed() {
        String mapped = NODE.node().server().replace("127.0.0.1", "localhost");
        try (RestConsumer consumer = RestConsumer.of(new Http(mapped), "mapped")) {
            assertThat(consumer.base()).startsWith("http://" + mapped + "/consumers/mapped/");
        }
    }

    @Test
    void aNodeHasOnlySoManyInstances() {
        List<RestConsumer> all = Stream.generate(() -> RestConsumer.of(http, "many"))
                .limit(HttpNode.INSTANCES_MAX)
                .toList();
        Http.Answer oneMore = http.post("/consumers/many", "");
        all.forEach(RestConsumer::close);

        oneMore.refused(503, "instances-max");
    }

    private static List<String> committed(RestConsumer consumer) {
        return consumer.get("/offsets").findValuesAsText("offset");
    }
}
