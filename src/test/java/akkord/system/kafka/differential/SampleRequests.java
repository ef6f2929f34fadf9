package akkord.system.kafka.differential;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * A request of any kind and version, made from the schema that kafka-clients carries: a kind that is served tomorrow is asked without
 * anybody's writing it down. Every list has one entry.
 *
 * @param chosen values by a field's name, or by what it stands for: topicName, groupId, transactionalId, uuid
 */
record SampleRequests(Map<String, Object> chosen) {
    /** For a list: null where it may be, else empty, which mostly asks for all. */
    static final Object UNSAID = new Object();

    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
    private static final Map<ApiKeys, JsonNode> SCHEMAS = new ConcurrentHashMap<>();

    static SampleRequests about(String topic, Uuid id, String group) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        return new SampleRequests(Map.of(
                        "topicName", topic, "uuid", id.toString(), "groupId", group, "transactionalId", "payments"))
                .with(Map.of(
                        "records",
                        Utils.toArray(records.buffer()),
                        "Acks",
                        1,
                        "ReplicaId",
                        -1,
                        "BrokerId",
                        99,
                        "Replicas",
                        1,
                        "Timestamp",
                        -1,
                        "MaxRecords",
                        1))
                .with(Map.of(
                        "ResourceType",
                        2,
                        "ResourceTypes",
                        2,
                        "ResourceTypeFilter",
                        2,
                        "ResourceName",
                        topic,
                        "Operation",
                        3,
                        "PermissionType",
                        3))
                .with(Map.of(
                        "MemberId",
                        Uuid.ONE_UUID.toString(),
                        "AllowAutoTopicCreation",
                        false,
                        "ForgottenTopicsData",
                        UNSAID,
                        "Cursor",
                        UNSAID,
                        "AcknowledgementBatches",
                        UNSAID));
    }

    SampleRequests with(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(chosen);
        all.putAll(more);
        return new SampleRequests(all);
    }

    /** The first heartbeat of a member. */
    SampleRequests joining(String group) {
        return all(
                        List.of(),
                        "TopicPartitions ActiveTasks StandbyTasks WarmupTasks TaskOffsets TaskEndOffsets SourceTopicRegex "
                                + "RepartitionSinkTopics RepartitionSourceTopics CopartitionGroups TopicConfigs")
                .with(Map.of("groupId", group, "RebalanceTimeoutMs", 60_000, "ProcessId", "one"));
    }

    /** Descriptions and lists of all there is. */
    SampleRequests unfiltered() {
        return all(UNSAID, "Topics MemberId ConfigurationKeys StatesFilter TypesFilter StateFilters ProducerIdFilters");
    }

    private SampleRequests all(Object value, String fields) {
        return with(Arrays.stream(fields.split(" ")).collect(Collectors.toMap(field -> field, field -> value)));
    }

    ApiMessage of(ApiKeys kind, int version) {
        JsonNode schema = SCHEMAS.computeIfAbsent(kind, SampleRequests::schema);
        try {
            return (ApiMessage)
                    Class.forName(kind.messageType.newRequest().getClass().getName() + "JsonConverter")
                            .getMethod("read", JsonNode.class, short.class)
                            .invoke(null, JSON.valueToTree(struct(schema, schema, version)), (short) version);
        } catch (ReflectiveOperationException unexpected) {
            throw new AssertionError(kind + " " + version, unexpected);
        }
    }

    private static JsonNode schema(ApiKeys kind) {
        try (InputStream text = ApiKeys.class.getResourceAsStream("/common/message/" + kind.name + "Request.json")) {
            return JSON.readTree(text);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private Map<String, Object> struct(JsonNode schema, JsonNode struct, int version) {
        Map<String, Object> fields = new HashMap<>();
        for (JsonNode field : struct.get("fields")) {
            String name = field.get("name").asText();
            if (!covers(field.path("versions").asText(), version) || (field.has("tag") && !field.has("fields")))
                continue;
            Object value = value(schema, field, version);
            if (value == UNSAID) value = covers(field.path("nullableVersions").asText(), version) ? null : List.of();
            else if (field.get("type").asText().startsWith("[]") && !(value instanceof List)) value = List.of(value);
            fields.put(Character.toLowerCase(name.charAt(0)) + name.substring(1), value);
        }
        return fields;
    }

    private Object value(JsonNode schema, JsonNode field, int version) {
        String type = field.get("type").asText().replace("[]", "");
        for (String key :
                List.of(field.get("name").asText(), field.path("entityType").asText(), type))
            if (chosen.containsKey(key)) return chosen.get(key);
        if (field.has("fields")) return struct(schema, field, version);
        for (JsonNode common : schema.path("commonStructs"))
            if (common.get("name").asText().equals(type)) return struct(schema, common, version);
        return switch (type) {
            case "string" -> field.path("default").asText().equals("null") ? UNSAID : "x";
            case "bytes" -> new byte[1];
            case "bool" -> field.path("default").asBoolean();
            case "float64" -> 1.0;
            default ->
                field.has("default") ? Integer.decode(field.get("default").asText()) : Integer.valueOf(0);
        };
    }

    private static boolean covers(String versions, int version) {
        if (!versions.matches("\\d.*")) return false;
        String[] ends = versions.replace("+", "-999").split("-", -1);
        return version >= Integer.parseInt(ends[0]) && version <= Integer.parseInt(ends[ends.length - 1]);
    }
}
