package akkord.system;

import static akkord.system.IcebergReaders.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.grpc.v1.TableDescription;
import akkord.protocol.grpc.v1.TableRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ObjectArrays;
import com.google.common.util.concurrent.Futures;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** A topic with a table. JSON is written with single quotes. */
record IcebergTopic(RunningNode node, ClusterContents cluster, String name) {

    static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("akkord.iceberg.patience", 180));

    static String[] withOptions(String... others) {
        return ObjectArrays.concat(
                others,
                new String[] {
                    "-Dakkord.iceberg.commit-interval=300ms", "-Dakkord.iceberg.writers=1", "-Dakkord.sql.niceness=0"
                },
                String.class);
    }

    static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    /** @param settings names and values in turns */
    IcebergTopic create(int partitions, String... settings) throws Exception {
        Map<String, String> config = new HashMap<>(Map.of(IcebergTopics.ENABLE, "true", "retention.ms", "-1"));
        for (int at = 0; at < settings.length; at += 2) config.put(settings[at], settings[at + 1]);
        cluster.create(name, partitions, config);
        return this;
    }

    void set(String setting, String value) throws Exception {
        cluster.admin
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, name),
                        List.of(new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** {@code k=} before a value gives it a key, and alone is a tombstone. */
    ProducerRecord<String, String> record(String text) {
        int value = text.indexOf('=') + 1;
        return new ProducerRecord<>(
                name,
                value == 0 ? null : text.substring(0, value - 1),
                value == text.length() ? null : text.substring(value).replace('\'', '"'));
    }

    IcebergTopic write(String... records) {
        return write(Stream.of(records).map(this::record).toList());
    }

    IcebergTopic write(List<ProducerRecord<String, String>> records) {
        try (var producer = cluster.producer("linger.ms", "60000", "compression.type", "lz4")) {
            var sent = records.stream().map(producer::send).toList();
            producer.flush();
            sent.forEach(Futures::getUnchecked);
        }
        return this;
    }

    /** Deletes from partition 0 of the log. */
    void deleteBelow(long offset) throws Exception {
        cluster.admin
                .deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    TableDescription await(String what, Predicate<TableDescription> condition) throws Exception {
        AtomicReference<TableDescription> last = new AtomicReference<>();

        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
            Eventually.holds(name + ": " + what, PATIENCE, () -> {
                last.set(client.call(
                        TopicsMethods.DESCRIBE_TABLE,
                        TableRequest.newBuilder().setTopic(name).build()));
                if (condition.test(last.get())) return true;
                throw new IllegalStateException(last.get().toString());
            });
        }
        return last.get();
    }

    TableDescription awaitCopied() throws Exception {
        return await(
                "the table has all records",
                table -> table.hasLag()
                        && table.getLag() == 0
                        && table.getError().isEmpty()
                        && !table.getMetadataLocation().isEmpty());
    }

    /** Returns the table's folder in a store that is a folder. */
    Path folder() throws Exception {
        return Path.of(URI.create(awaitCopied().getMetadataLocation()))
                .getParent()
                .getParent();
    }

    /** Returns the rows without the columns that every table has. */
    static List<JsonNode> values(JsonNode table) {
        List<JsonNode> values = new ArrayList<>();
        table.get("rows")
                .forEach(row -> values.add(row.<ObjectNode>deepCopy()
                        .without(List.of(
                                "_topic_partition",
                                "_offset",
                                "_timestamp",
                                "_key",
                                "_key_bytes",
                                "_headers",
                                "_value",
                                "_error"))));
        return values;
    }

    /** Compares the table with what a {@code read_committed} consumer reads, and returns it. */
    JsonNode assertEqualsLog(IcebergReaders readers, String... filtered) throws Exception {
        TableDescription described = awaitCopied();
        List<ConsumerRecord<String, String>> records = described.getLatestValues() ? latest() : cluster.records(name);
        JsonNode table = readers.read(node, name, filtered);
        List<JsonNode> values = values(table);
        assertThat(values.size()).as("rows").isEqualTo(records.size()).isEqualTo(described.getRows());
        for (int i = 0; i < records.size(); i++) {
            ConsumerRecord<String, String> record = records.get(i);
            JsonNode row = table.get("rows").get(i);
            long millis = OffsetDateTime.parse(row.get("_timestamp").asText().replace(' ', 'T'))
                    .toInstant()
                    .toEpochMilli();
            assertThat(row.get("_topic_partition") + " " + row.get("_offset") + " " + millis + " "
                            + row.path("_key").textValue())
                    .isEqualTo(
                            record.partition() + " " + record.offset() + " " + record.timestamp() + " " + record.key());
            if (row.has("_error")) assertThat(row.path("_value").textValue()).isEqualTo(record.value());
            else assertThat(values.get(i)).isEqualTo(JSON.readTree(record.value()));
        }
        return table;
    }

    /** Returns the last record of each key that has a value, by partition and offset. */
    List<ConsumerRecord<String, String>> latest() {
        Map<String, ConsumerRecord<String, String>> latest = new LinkedHashMap<>();
        for (ConsumerRecord<String, String> record : cluster.records(name)) {
            latest.remove(record.key());
            if (record.value() != null) latest.put(record.key(), record);
        }
        return List.copyOf(latest.values());
    }
}
