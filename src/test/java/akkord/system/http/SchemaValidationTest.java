package akkord.system.http;

import static akkord.system.http.Http.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Akkord;
import akkord.system.Eventually;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Topics that require schemas, and decoded records, at the Kafka port, over HTTP and on the command line. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class SchemaValidationTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private static final String CONTENT = "akkord.value.schema.validation";
    private static final String AVRO = "{'type':'record','name':'shop.Order','fields':[{'name':'id','type':'int'},"
            + "{'name':'note','type':['null','string'],'default':null}]}";
    private static final String PROTOBUF = "syntax = 'proto3'; message Key { string k = 1; } "
            + "message Order { int64 order_id = 1; State state = 2; enum State { NEW = 0; SHIPPED = 1; } }";
    private static final String JSON_SCHEMA =
            "{'type':'object','required':['id'],'properties':{'id':{'type':'integer'}}}";

    private final Http http = NODE.http();

    @Test
    void aBatchWithABadRecordIsRefusedWholeWithItsIndexAndField() throws Exception {
        int id = register("checked-value", "AVRO", AVRO);
        create("checked", Map.of(CONTENT, "content"));
        try (var producer = producer("linger.ms", 60_000, "compression.type", "lz4")) {
            Future<RecordMetadata> good = producer.send(record("checked", framed(id, "02 00")));
            Future<RecordMetadata> bad = producer.send(record("checked", framed(id, "02 02 08 61")));
            producer.flush();
            assertThatThrownBy(good::get).hasMessageContaining("part of a batch");
            assertThatThrownBy(bad::get)
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("the value does not match its schema (id " + id
                            + "): field note: the payload is truncated");

            Future<RecordMetadata> next = producer.send(record("checked", framed(id, "04 00")));
            Future<RecordMetadata> tombstone = producer.send(record("checked", null));
            producer.flush();
            assertThat(List.of(next.get().offset(), tombstone.get().offset())).containsExactly(0L, 1L);
        }
    }

    @Test
    void confluentsSettingChecksOnlyThatTheIdBelongsToTheSubject() throws Exception {
        int id = register("by-id-value", "AVRO", AVRO);
        int foreign = register("by-id-other", "AVRO", "'double'");
        create("by-id", Map.of("confluent.value.schema.validation", "true"));
        UUID guid = UUID.fromString(http.get("/subjects/by-id-value/versions/1")
                .succeeded()
                .path("guid")
                .asText());
        ProducerRecord<byte[], byte[]> byHeader = record("by-id", new byte[] {6, 0});
        byHeader.headers()
                .add(
                        "__value_schema_id",
                        ByteBuffer.allocate(17)
                                .put((byte) 1)
                                .putLong(guid.getMostSignificantBits())
                                .putLong(guid.getLeastSignificantBits())
                                .array());
        try (var producer = producer()) {
            producer.send(record("by-id", framed(id, "ff"))).get();
            producer.send(byHeader).get();
            assertRefused(producer, record("by-id", "text".getBytes(UTF_8)), "the value names no schema");
            assertRefused(producer, record("by-id", framed(999_999, "")), "id 999999, which is not registered");
            assertRefused(producer, record("by-id", framed(foreign, "")), "no version of the subject by-id-value");

            Akkord.Outcome read = NODE.node().run("consume", "by-id").succeeded();
            assertThat(read.out()).endsWith("\n{\"id\":3,\"note\":null}\n");
            assertThat(read.err()).contains("the value at offset 0 cannot be decoded with schema " + id);

            http.delete("/subjects/by-id-value").succeeded();
            assertRefused(producer, record("by-id", framed(id, "02 00")), "no version of the subject by-id-value");
        }
    }

    @Test
    void keysAreCheckedUnderTheSubjectOfTheirRecordName() throws Exception {
        int id = register("named-Key", "PROTOBUF", PROTOBUF);
        create(
                "named",
                Map.of(
                        "akkord.key.schema.validation", "content",
                        "confluent.key.subject.name.strategy",
                                "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"));
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>("named", framed(id, "00 0a 01 61"), new byte[1]))
                    .get();
            assertRefused(
                    producer,
                    new ProducerRecord<>("named", framed(id, "02 02"), null),
                    "the key names the schema id " + id + ", which is no version");
            assertRefused(
                    producer,
                    new ProducerRecord<>("named", framed(id, "00 08 01"), null),
                    "field k: it has wire type 0");
        }
    }

    @Test
    void aTransactionWithABadRecordCanOnlyAbort() throws Exception {
        int id = register("in-transaction-value", "AVRO", AVRO);
        create("in-transaction", Map.of(CONTENT, "content"));
        try (var producer = producer("transactional.id", "schemas")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("in-transaction", framed(id, "02 00"))).get();
            assertRefused(producer, record("in-transaction", framed(id, "02")), "field note");
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(record("in-transaction", framed(id, "04 00")));
            producer.flush();
            producer.commitTransaction();
        }
        Akkord.Outcome refused =
                NODE.node().run("text\n".getBytes(UTF_8), "produce", "in-transaction", "--transactional");
        assertThat(refused.err()).contains("record 0 of the request: the value names no schema");
        Eventually.holds(
                "the commit is visible",
                Http.PATIENCE,
                () -> NODE.node().run("consume", "in-transaction").out().equals("{\"id\":2,\"note\":null}\n"));
    }

    @Test
    void plainJsonIsCheckedAgainstTheLatestVersion() {
        create("plain", Map.of(CONTENT, "json"));
        String records = "{'records':[{'value':{'id':1}},{'value':{'id':'two'}}]}";
        http.post("/topics/plain", records).refused(422, "the subject plain-value has no schema");

        register("plain-value", "JSON", JSON_SCHEMA);
        http.post("/topics/plain", records)
                .refused(422, "record 1 of the request: the value does not match the latest schema");
        http.post("/topics/plain", records).refused(422, "field id: string found, integer expected");

        register("plain-value", "JSON", "{'type':'object'}");
        assertThat(http.post("/topics/plain", records)
                        .succeeded()
                        .at("/offsets/0/offset")
                        .asInt())
                .isZero();
    }

    @Test
    void theRestProxysFormatsEncodeAndDecode() {
        assertRoundTrip("avro", AVRO, "{'id':1,'note':{'string':'é'}}", "{'id':'x'}", "field id");
        assertRoundTrip("protobuf", PROTOBUF, "{'k':'é'}", "{'k':1}", "field k");
        assertRoundTrip("jsonschema", JSON_SCHEMA, "{'id':1}", "{}", "field id");
    }

    private void assertRoundTrip(String format, String schema, String good, String bad, String words) {
        String topic = "proxy-" + format;
        create(topic, Map.of(CONTENT, "content", "akkord.key.schema.validation", "content"));
        Http typed = http.with("Content-Type", "application/vnd.kafka." + format + ".v2+json");
        ObjectNode body =
                (ObjectNode) json("{'records':[{'key':" + good + ",'value':" + good + "},{'key':" + good + "}]}");
        body.put("key_schema", quoted(schema)).put("value_schema", quoted(schema));

        int id = typed.send("POST", "/topics/" + topic, body.toString().getBytes(UTF_8))
                .succeeded()
                .path("value_schema_id")
                .asInt();

        String byId = "{'value_schema_id':" + id + ",'records':[{'value':" + good + "},{'value':%s}]}";
        typed.post("/topics/" + topic, byId.formatted(bad))
                .refused(42203, "/records/1/value does not match schema " + id + ": " + words);
        typed.post("/topics/" + topic, "{'records':[{'value':1}]}").refused(42202, "value_schema");
        typed.post("/topics/" + topic, "{'value_schema':'{','records':[{'value':1}]}")
                .refused(42205, "");
        typed.post("/topics/" + topic, "{'value_schema_id':999999,'records':[{'value':1}]}")
                .refused(40801, "999999");
        try (RestConsumer consumer =
                RestConsumer.of(http, topic, "'format':'" + format + "'").subscribe(topic)) {
            List<JsonNode> read = poll(consumer, 2);
            assertThat(read).map(record -> record.get("key")).containsExactly(json(good), json(good));
            assertThat(read).map(record -> record.get("value")).containsExactly(json(good), json("null"));
        }
    }

    @Test
    void aConsumerGetsAllRecordsThatDecodeToMoreThanAResponseAndOthersAsBase64() {
        String name = "n".repeat(500);
        int id = register(
                "expanding-value",
                "AVRO",
                "{'type':'record','name':'R','fields':[{'name':'" + name + "','type':'boolean'}]}");
        String good = "{'value':'" + Base64.getEncoder().encodeToString(framed(id, "01")) + "'},";
        http.with("Content-Type", "application/vnd.kafka.binary.v2+json")
                .post("/topics/expanding/partitions/0", "{'records':[" + good.repeat(4800) + "{'value':'/w=='}]}")
                .succeeded();
        try (RestConsumer consumer =
                RestConsumer.of(http, "expanding", "'format':'avro'").subscribe("expanding")) {
            List<JsonNode> read = poll(consumer, 4801);
            assertThat(read).map(record -> record.get("offset").asInt()).isEqualTo(Http.numbers(0, 4801));
            assertThat(read.subList(0, 4800))
                    .allMatch(record -> record.get("value").path(name).asBoolean());
            assertThat(read.get(4800).path("value_encoding").asText()).isEqualTo("base64");
        }
    }

    @Test
    void theCommandLineProducesFromJsonAndPrintsAndSearchesDecodedRecords() {
        int id = register("commands-value", "PROTOBUF", PROTOBUF);
        create("commands", Map.of(CONTENT, "content"));
        String lines = IntStream.range(0, 9000)
                .mapToObj(n -> quoted("{'order_id':" + n + ",'state':'" + (n == 4711 ? "SHIPPED" : "NEW") + "'}\n"))
                .collect(Collectors.joining());

        Akkord.Outcome produced = NODE.node()
                .run(
                        (lines + "{\"state\":\"LOST\"}\n{}\n").getBytes(UTF_8),
                        "produce",
                        "commands",
                        "--value-schema",
                        "commands-value",
                        "--value-message",
                        "Order");

        assertThat(produced.exitCode()).isOne();
        assertThat(produced.err())
                .containsPattern("9,?001")
                .contains("field state: expected a value of the enum State", "9,000 records acknowledged");
        assertThat(NODE.node().run("consume", "commands").succeeded().out()).isEqualTo(lines);
        assertThat(NODE.node()
                        .run("query", "commands", "--contains", quoted("'state':'SHIPPED'"), "--json")
                        .succeeded()
                        .out())
                .hasLineCount(1)
                .contains(quoted("'value':{'order_id':4711,'state':'SHIPPED'},'value_schema_id':" + id));
        assertThat(NODE.node()
                        .run("query", "commands", "--contains", "SHIPPED", "--raw")
                        .succeeded()
                        .out())
                .isEmpty();
        assertThat(NODE.node()
                        .run("consume", "commands", "--raw", "--json", "--max", "1")
                        .succeeded()
                        .out())
                .doesNotContain("order_id");
    }

    private static List<JsonNode> poll(RestConsumer consumer, int count) {
        List<JsonNode> read = new ArrayList<>();
        Eventually.holds(count + " records", Http.PATIENCE, () -> {
            consumer.get("/records?timeout=100").forEach(read::add);
            return read.size() >= count;
        });
        return read;
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }

    private int register(String subject, String type, String schema) {
        ObjectNode body =
                JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", quoted(schema));
        return http.send(
                        "POST",
                        "/subjects/" + subject + "/versions",
                        body.toString().getBytes(UTF_8))
                .succeeded()
                .path("id")
                .asInt();
    }

    private static void create(String topic, Map<String, String> settings) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", NODE.node().kafkaServer()))) {
            Http.await(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                    .all()
                    .toCompletionStage());
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Object... settings) {
        Map<String, Object> all =
                new HashMap<>(Map.of("bootstrap.servers", NODE.node().kafkaServer()));
        for (int i = 0; i < settings.length; i += 2) all.put((String) settings[i], settings[i + 1]);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, byte[] value) {
        return new ProducerRecord<>(topic, 0, null, value);
    }

    private static byte[] framed(int id, String hex) {
        return HexFormat.of().parseHex("00%08x%s".formatted(id, hex.replace(" ", "")));
    }

    private static void assertRefused(
            KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record, String words) {
        assertThatThrownBy(producer.send(record)::get)
                .hasCauseInstanceOf(InvalidRecordException.class)
                .hasMessageContaining(words);
    }
}
