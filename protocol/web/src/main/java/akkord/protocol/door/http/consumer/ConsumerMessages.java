package akkord.protocol.door.http.consumer;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.services.common.RecordProtos;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Doubles;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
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
    static final Schema SEEK = Schema.OBJECT
            .optional(
                    "offsets",
                    Schema.arrayOf(PARTITION.with("offset", Schema.INTEGER.meaning("of the next record to read"))))
            .optional(
                    "timestamps",
                    Schema.arrayOf(PARTITION.with(
                            "timestamp", Schema.ANY.meaning("such as 2026-01-31T12:00:00Z, or seconds since 1970"))));
    static final Schema COMMITTED = Schema.arrayOf(Schema.ANY).meaning("empty, as the REST Proxy's is");
    static final Schema COMMIT = Schema.OBJECT.optional(
            "offsets",
            Schema.arrayOf(PARTITION
                    .with("offset", Schema.INTEGER.meaning("of the last record that is done with; -1: none"))
                    .optional("metadata", Schema.TEXT)));

    /** An instance keeps the names of its topics for as long as it lives. */
    static final int NAMES_CHARS_MAX = 64 << 10;

    private static final int PARTITIONS_MAX = 10_000;

    /** For a partition in both maps, the timestamp wins. */
    record Seek(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> timestampsMillis) {}

    /**
     * @param offsets the next to read
     * @param notes the metadata to store with them
     */
    record Commit(Map<TopicPartition, Long> offsets, Map<TopicPartition, String> notes) {

        static Commit of(Map<TopicPartition, Long> offsets) {
            return new Commit(offsets, Map.of());
        }

        String note(TopicPartition partition) {
            return notes.getOrDefault(partition, "");
        }
    }

    private ConsumerMessages() {}

    static List<TopicPartition> readPartitions(JsonNode json) {
        return Json.list(json, "partitions").stream()
                .map(ConsumerMessages::partition)
                .distinct()
                .toList();
    }

    /** Limits the assignment's size, since its partitions need not exist. */
    static List<TopicPartition> readAssignments(JsonNode json) {
        List<TopicPartition> partitions = readPartitions(json);
        long chars = partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .mapToLong(String::length)
                .sum();
        if (partitions.size() > PARTITIONS_MAX || chars > NAMES_CHARS_MAX)
            throw new HttpError(
                    413,
                    "a consumer can be assigned " + PARTITIONS_MAX + " partitions, of topics whose names have "
                            + NAMES_CHARS_MAX + " characters together");
        return partitions;
    }

    static Seek readSeek(JsonNode json) {
        if (!json.isEmpty() && !json.has("offsets") && !json.has("timestamps"))
            throw new HttpError(422, "the body must have \"offsets\" or \"timestamps\"");
        Seek seek = new Seek(new HashMap<>(), new HashMap<>());
        for (JsonNode each : optionalList(json, "offsets"))
            seek.offsets().put(partition(each), number(each, "offset", 0, Long.MAX_VALUE));
        for (JsonNode each : optionalList(json, "timestamps"))
            seek.timestampsMillis().put(partition(each), millis(each.path("timestamp")));
        return seek;
    }

    private static List<JsonNode> optionalList(JsonNode json, String field) {
        return json.hasNonNull(field) ? Json.list(json, field) : List.of();
    }

    /** The REST Proxy reads a number as seconds, with a fraction for the rest. */
    private static long millis(JsonNode timestamp) {
        HttpError wrong = Json.wrongField("timestamp", "a time such as 2026-01-31T12:00:00Z, or seconds since 1970");
        String text = timestamp.asText().strip();
        Double seconds = Doubles.tryParse(text);
        try {
            long millis = seconds != null
                    ? Math.round(seconds * 1000)
                    : OffsetDateTime.parse(text).toInstant().toEpochMilli();
            if (millis < 0 || (seconds != null && !Double.isFinite(seconds))) throw wrong;
            return millis;
        } catch (DateTimeParseException | ArithmeticException notATime) {
            throw wrong;
        }
    }

    /** The REST Proxy's clients send the last processed offset, so this adds one. Empty if the body is empty. */
    static Optional<Commit> readCommit(JsonNode json) {
        if (json.isEmpty()) return Optional.empty();
        Commit commit = new Commit(new HashMap<>(), new HashMap<>());
        for (JsonNode each : Json.list(json, "offsets")) {
            commit.offsets().put(partition(each), number(each, "offset", -1, Long.MAX_VALUE - 1) + 1);
            commit.notes().put(partition(each), each.path("metadata").asText(""));
        }
        return Optional.of(commit);
    }

    /** A parameter or option that may be negative. */
    static long signed(String name, String text) {
        return RestV2.wholeNumber(text, Long.MIN_VALUE, Long.MAX_VALUE)
                .orElseThrow(() -> new HttpError(400, name + " must be a whole number, not \"" + text + "\""));
    }

    private static long number(JsonNode json, String field, long min, long max) {
        return RestV2.wholeNumber(json.path(field).asText(), min, max)
                .orElseThrow(() -> Json.wrongField(field, "a whole number from " + min + " to " + max));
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
        Source<ByteString, ?> body = Source.unfold(handout, same -> handout.nextPiece((partition, record) ->
                                json(partition, RecordProtos.record(record), format, withDetails))
                        .map(piece -> Pair.create(handout, piece)))
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> handout.drop()));
        return HttpResponse.create()
                .withEntity(HttpEntities.createChunked(ContentTypes.parse(format.mediaType()), body));
    }

    private static ByteString json(
            TopicPartition partition, LogRecord record, RecordFormat format, boolean withDetails) {
        return Json.inPieces(out -> {
            out.writeStartObject();
            format.writeFields(out, partition, record);
            if (withDetails) RecordFormat.writeDetails(out, record);
            out.writeEndObject();
        });
    }

    private static TopicPartition partition(JsonNode json) {
        return new TopicPartition(Json.text(json, "topic"), (int) number(json, "partition", 0, Integer.MAX_VALUE));
    }

    private static ObjectNode json(String topic, int partition) {
        return Json.object().put("topic", topic).put("partition", partition);
    }
}
