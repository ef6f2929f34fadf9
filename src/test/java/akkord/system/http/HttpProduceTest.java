package akkord.system.http;

import static akkord.system.http.Http.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What is posted, as Kafka's own consumer finds it. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class HttpProduceTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private final Http http = NODE.http();

    @Test
    void everyFormatStoresTheBytesThatWereMeant() {
        as("json")
                .post(
                        "/topics/formats",
                        "{'records':[{'key':'k','value': {'b': 1.10, 'a': [12345678901234567890123, 'é 😀']}}]}")
                .succeeded();
        as("binary")
                .post(
                        "/topics/formats",
                        "{'records':[{'key':'aw==','value':null,'timestamp':1700000000000,'headers':[{'key':'h','value':'dg=='}]}]}")
                .succeeded();
        as("text")
                .post("/topics/formats", "{'records':[{'value':'two\\nlines'}]}")
                .succeeded();

        List<ConsumerRecord<String, String>> stored = stored("formats", 3);

        assertThat(stored).extracting(ConsumerRecord::key).containsExactly("\"k\"", "k", null);
        assertThat(stored)
                .extracting(ConsumerRecord::value)
                .containsExactly("{\"b\":1.10,\"a\":[12345678901234567890123,\"é 😀\"]}", null, "two\nlines");
        assertThat(stored.get(1).timestamp()).isEqualTo(1_700_000_000_000L);
        assertThat(headers(stored.get(1))).containsExactly("h=v");
    }

    @Test
    void recordsWithAndWithoutAPartitionKeepTheirOrderAndEachHasItsOwnOutcome() {
        JsonNode answer = http.post(
                        "/topics/mixed",
                        "{'records':[{'value':0,'partition':0},{'value':1},{'value':2,'partition':7},{'value':3,'partition':0},{'value':4}]}")
                .succeeded();

        assertThat(answer.findValuesAsText("offset")).containsExactly("0", "1", "null", "2", "3");
        assertThat(answer.findValuesAsText("error_code")).containsExactly("null", "null", "1", "null", "null");
        assertThat(stored("mixed", 4)).extracting(ConsumerRecord::value).containsExactly("0", "1", "3", "4");
    }

    @Test
    void requestsOneAfterTheOtherAreOfOneIdempotentProducer() {
        for (int i = 0; i < 10; i++) http.produce("reused", 0, i, i + 1);

        TopicPartition partition = new TopicPartition("reused", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", NODE.node().kafkaServer()))) {
            var state = Http.await(admin.describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .toCompletionStage());
            assertThat(state.activeProducers()).hasSize(1);
        }
    }

    @Test
    void topicsPartitionsAndBrokersAreToldAsTheRestProxyTellsThem() {
        NODE.create("told", 2);
        http.produce("told", 1, 0, 3);
        JsonNode second = json("{'partition':1,'leader':1,'replicas':[{'broker':1,'leader':true,'in_sync':true}]}");

        assertThat(http.get("/brokers").json()).isEqualTo(json("{'brokers':[1]}"));
        assertThat(http.get("/topics").json()).contains(json("'told'"));
        assertThat(http.get("/topics/told").json().at("/configs/cleanup.policy").asText())
                .isEqualTo("delete");
        assertThat(http.get("/topics/told/partitions").json()).hasSize(2).contains(second);
        assertThat(http.get("/topics/told/partitions/1").json()).isEqualTo(second);
        assertThat(http.get("/topics/told/partitions/1/offsets").json())
                .isEqualTo(json("{'beginning_offset':0,'end_offset':3}"));
        http.get("/topics/untold").refused(40401, "untold");
        http.post("/topics/told/partitions/2", "{'records':[{}]}").refused(40402, "0 to 1");
    }

    @Test
    void aCloudEventIsStoredInItsModeAndReadInEither() {
        String event =
                "{'specversion':'1.0','id':'é 1','source':'/shop','type':'sold','partitionkey':'k','datacontenttype':'application/json','data':{'n':1}}";
        http.with(
                        "ce-specversion",
                        "1.0",
                        "ce-id",
                        "%C3%A9%201",
                        "ce-source",
                        "/shop",
                        "ce-type",
                        "sold",
                        "ce-partitionkey",
                        "k")
                .post("/topics/events", "{'n':1}")
                .succeeded();
        http.with("Content-Type", "application/cloudevents+json; charset=utf-8")
                .post("/topics/events", event)
                .succeeded();
        http.with("Content-Type", "application/cloudevents-batch+json")
                .post("/topics/events", "[" + event + "]")
                .succeeded();
        as("cloudevents")
                .post("/topics/events", "{'records':[{'value':" + event + "}]}")
                .succeeded();

        List<ConsumerRecord<String, String>> stored = stored("events", 4);
        assertThat(stored).extracting(ConsumerRecord::key).containsOnly("k");
        assertThat(headers(stored.get(0))).contains("ce_id=é 1", "ce_specversion=1.0", "content-type=application/json");
        assertThat(headers(stored.get(1))).containsExactly("content-type=application/cloudevents+json; charset=UTF-8");
        for (int offset = 0; offset < 4; offset++) {
            String path = "/topics/events/partitions/0/events/" + offset;
            assertThat(http.with("Accept", "application/cloudevents+json")
                            .get(path)
                            .json())
                    .isEqualTo(json(event));
            Http.Answer binary = http.get(path);
            assertThat(binary.json()).isEqualTo(json("{'n':1}"));
            assertThat(binary.header("ce-id")).isEqualTo("%C3%A9%201");
            assertThat(binary.header("Content-Security-Policy")).contains("sandbox");
        }
        as("binary").post("/topics/events", "{'records':[{'value':'AAEC'}]}").succeeded();
        assertThat(http.get("/topics/events/partitions/0/events/4").header("Content-Type"))
                .isEqualTo("application/octet-stream");
    }

    private Http as(String format) {
        return http.with("Content-Type", "application/vnd.kafka." + format + ".v2+json");
    }

    private static List<String> headers(ConsumerRecord<?, ?> record) {
        return Stream.of(record.headers().toArray())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .toList();
    }

    private static List<ConsumerRecord<String, String>> stored(String topic, int count) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                NODE.node().kafkaServer(),
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                10);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Eventually.holds(count + " records", Http.PATIENCE, () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }
}
