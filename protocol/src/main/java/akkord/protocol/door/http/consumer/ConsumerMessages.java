package akkord.protocol.door.http.consumer;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.GroupOffset;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The JSON of the consumers' routes. */
final class ConsumerMessages {

    private static final Schema PARTITION =
            Schema.OBJECT.with("topic", Schema.TEXT).with("partition", Schema.INTEGER);

    static final Schema CREATED = Schema.OBJECT
            .with("instance_id", Schema.TEXT)
            .with("base_uri", Schema.TEXT.meaning("at the node that has the instance"));
    static final Schema TOPICS = Schema.OBJECT.with("topics", Schema.arrayOf(Schema.TEXT));
    static final Schema PARTITIONS = Schema.OBJECT.with("partitions", Schema.arrayOf(PARTITION));
    static final Schema POSITIONS = Schema.OBJECT.with(
            "offsets",
            Schema.arrayOf(PARTITION
                    .with("offset", Schema.INTEGER.meaning("of the next record to read"))
                    .optional("metadata", Schema.TEXT)));
    static final Schema COMMIT = Schema.OBJECT.optional(
            "offsets",
            Schema.arrayOf(PARTITION.with(
                    "offset", Schema.INTEGER.meaning("of the last record that is done with; -1: none"))));

    private ConsumerMessages() {}

    static List<TopicPartition> readPartitions(JsonNode json) {
        return Json.list(json, "partitions").stream()
                .map(ConsumerMessages::partition)
                .distinct()
                .toList();
    }

    static Map<TopicPartition, Long> readPositions(JsonNode json) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (JsonNode each : Json.list(json, "offsets"))
            offsets.put(partition(each), Json.number(each, "offset", Long.MAX_VALUE));
        return offsets;
    }

    /** The next offsets to read, which are one above those that the REST Proxy's clients name. Empty: the body names nothing. */
    static Optional<Map<TopicPartition, Long>> readCommit(JsonNode json) {
        if (json.isEmpty()) return Optional.empty();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (JsonNode each : Json.list(json, "offsets")) {
            boolean isNone = each.path("offset").isInt() && each.path("offset").intValue() == -1;
            offsets.put(partition(each), isNone ? 0 : Json.number(each, "offset", Long.MAX_VALUE - 1) + 1);
        }
        return Optional.of(offsets);
    }

    static HttpResponse partitions(List<TopicPartition> partitions) {
        return RestV2.ok(Map.of(
                "partitions",
                partitions.stream()
                        .sorted(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition))
                        .map(each -> json(each.topic(), each.partition()))
                        .toList()));
    }

    static HttpResponse offsets(Collection<GroupOffset> offsets) {
        return RestV2.ok(Map.of(
                "offsets",
                offsets.stream()
                        .map(each -> json(each.getTopic(), each.getPartition())
                                .put("offset", each.getOffset())
                                .put("metadata", each.getMetadata()))
                        .toList()));
    }

    static HttpResponse records(Handout handout, RecordFormat format, boolean withDetails) {
        Source<ByteString, ?> body = Source.unfold(handout, same -> handout.nextPiece(
                                (partition, record) -> json(partition, record, format, withDetails))
                        .map(piece -> Pair.create(handout, piece)))
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> handout.drop()));
        return HttpResponse.create()
                .withEntity(HttpEntities.createChunked(ContentTypes.parse(format.mediaType()), body));
    }

    private static ByteString json(
            TopicPartition partition, FetchedRecord record, RecordFormat format, boolean withDetails) {
        return ByteString.fromArrayUnsafe(Json.write(out -> {
            out.writeStartObject();
            format.writeFields(out, partition, record);
            if (withDetails) RecordFormat.writeDetails(out, record);
            out.writeEndObject();
        }));
    }

    private static TopicPartition partition(JsonNode json) {
        return new TopicPartition(Json.text(json, "topic"), (int) Json.number(json, "partition", Integer.MAX_VALUE));
    }

    private static ObjectNode json(String topic, int partition) {
        return Json.object().put("topic", topic).put("partition", partition);
    }
}
