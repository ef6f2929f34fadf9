package akkord.protocol.services.payload;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.SchemaValidation.Level;
import akkord.protocol.config.SchemaValidation.Rule;
import akkord.protocol.config.SchemaValidation.Strategy;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.schemas.wire.SchemaId;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies a topic's rule to the keys, or to the values, of one batch or request. */
final class PartCheck {

    private final SchemaSession session;
    private final String topic;
    private final RecordPart part;
    private final Rule rule;
    private final String topicSubject;

    /** The schema of the previous record, if all records that name it have the same subject. */
    private @Nullable SchemaId allowedId;

    private @Nullable ParsedSchema allowed;

    PartCheck(SchemaSession session, String topic, RecordPart part, Rule rule) {
        this.session = session;
        this.topic = topic;
        this.part = part;
        this.rule = rule;
        this.topicSubject = topic + "-" + part.word();
    }

    /** Why the key or value is refused; null if it passes, as an absent one does. */
    @Nullable
    String fault(@Nullable ByteString bytes, List<RecordHeader> headers) {
        if (bytes == null || rule.level() == Level.NONE) return null;
        String reason = rule.level() == Level.JSON ? plainFault(bytes) : framedFault(part.envelope(bytes, headers));
        return reason == null ? null : "the " + part.word() + " " + reason;
    }

    private @Nullable String plainFault(ByteString json) {
        ResolvedSchema latest = session.latest(topicSubject).orElse(null);
        if (latest == null || latest.type() != SchemaType.JSON)
            return "cannot be checked: the subject " + topicSubject
                    + (latest == null ? " has no schema" : " has a schema in " + latest.type() + ", not a JSON Schema");
        try {
            session.parsed(latest).payloadType().check(json.asReadOnlyByteBuffer());
            return null;
        } catch (InvalidPayloadException wrong) {
            return "does not match the latest schema of " + topicSubject + " (id " + latest.id() + "): "
                    + wrong.getMessage();
        }
    }

    private @Nullable String framedFault(@Nullable Envelope envelope) {
        if (envelope == null)
            return "names no schema: it must begin with the byte 0 and a schema id, as a registry's serializers write it";
        try {
            String fault = envelope.schemaId().equals(allowedId) ? null : subjectFault(envelope);
            if (fault == null && allowed != null) envelope.open(allowed).check();
            return fault;
        } catch (InvalidPayloadException wrong) {
            return "does not match its schema (" + envelope.schemaId() + "): " + wrong.getMessage();
        }
    }

    private @Nullable String subjectFault(Envelope envelope) {
        allowedId = null;
        ResolvedSchema schema = session.find(envelope.schemaId()).orElse(null);
        if (schema == null) return "names the schema " + envelope.schemaId() + ", which is not registered";
        String subject =
                switch (rule.strategy()) {
                    case TOPIC -> topicSubject;
                    case RECORD -> typeName(envelope, schema);
                    case TOPIC_RECORD -> topic + "-" + typeName(envelope, schema);
                };
        if (subject.isEmpty() || !session.isVersionOf(subject, schema.id()))
            return "names the schema " + envelope.schemaId() + ", which is no version of "
                    + (rule.strategy() == Strategy.TOPIC ? "the subject " + subject : "the subject of its record name");
        allowed = rule.level() == Level.CONTENT ? session.parsed(schema) : null;
        // The messages of one Protobuf file have different record names.
        if (rule.strategy() == Strategy.TOPIC || schema.type() != SchemaType.PROTOBUF) allowedId = envelope.schemaId();
        return null;
    }

    private String typeName(Envelope envelope, ResolvedSchema schema) {
        return envelope.open(session.parsed(schema)).type().name();
    }
}
