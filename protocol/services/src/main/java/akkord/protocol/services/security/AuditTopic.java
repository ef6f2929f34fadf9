package akkord.protocol.services.security;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.OwnWrites;
import akkord.protocol.services.topic.TopicCreation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The internal topic of audit events. It is created at its first use. */
public record AuditTopic(MetadataCache metadata, TopicCreation creation, OwnWrites writes) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TopicPartition PARTITION = new TopicPartition(TopicName.AUDIT_LOG, 0);

    private static final Map<String, String> CONFIG = Map.of(
            "cleanup.policy", "delete",
            "retention.ms", Long.toString(Duration.ofDays(90).toMillis()),
            "retention.bytes", "-1",
            "max.message.bytes", "1048588");

    public CompletionStage<TopicImage> open() {
        CompletionStage<TopicImage> topic =
                metadata.image().topic(TopicName.AUDIT_LOG).isPresent()
                        ? creation.existing(TopicName.AUDIT_LOG)
                        : creation.internal(TopicName.AUDIT_LOG, 1, CONFIG);
        return topic.thenApply(found -> {
            if (!found.internal())
                throw new RefusedException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "a client has created " + TopicName.AUDIT_LOG + ": delete that topic");
            return found;
        });
    }

    /** Returns the records for the lines of a backup. Their header {@code restored} tells them from the events that this cluster has seen. */
    public static List<LogRecord> restored(ByteString lines) {
        List<RecordHeader> headers = List.of(new RecordHeader(
                ByteString.copyFromUtf8("restored"),
                ByteString.copyFromUtf8(Instant.now().toString())));
        List<LogRecord> records = lines.toStringUtf8()
                .lines()
                .map(line -> new LogRecord(LogRecord.UNSET, millis(line), null, ByteString.copyFromUtf8(line), headers))
                .toList();
        if (records.isEmpty()) throw new RefusedException(ErrorCode.INVALID_REQUEST, "the request has no audit events");
        return records;
    }

    private static long millis(String event) {
        try {
            return Instant.parse(JSON.readTree(event).path("time").asText()).toEpochMilli();
        } catch (JsonProcessingException | DateTimeParseException malformed) {
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "an audit event must be a JSON object with its time");
        }
    }

    /** Returns the settings to change so that the topic keeps its records for at least this time; -1 is for ever. */
    public static Map<String, String> toKeepFor(TopicImage topic, long millis) {
        long now =
                Long.parseLong(topic.config().getOrDefault("retention.ms", "0").strip());
        return now >= 0 && (millis < 0 || millis > now) ? Map.of("retention.ms", Long.toString(millis)) : Map.of();
    }

    public CompletionStage<Long> append(List<LogRecord> events) {
        return open().thenCompose(topic -> writes.append(PARTITION, events));
    }
}
