package akkord.protocol.services.payload;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.schemas.wire.Payload;
import akkord.protocol.schemas.wire.SchemaId;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decodes the keys, or the values, of one request or query. */
final class PartDecoder {

    private final SchemaSession session;
    private final String topic;
    private final RecordPart part;
    private final JsonStyle style;
    private final int unknownIdsMax;

    /** Other binary data may begin like a schema id, and each unknown id costs a request to the registry. */
    private final Set<SchemaId> unknown = new HashSet<>();

    /** @param topic empty if the caller expects schemas, so that every registered id counts */
    PartDecoder(SchemaSession session, String topic, RecordPart part, JsonStyle style, int unknownIdsMax) {
        this.session = session;
        this.topic = topic;
        this.part = part;
        this.style = style;
        this.unknownIdsMax = unknownIdsMax;
    }

    /** Null unless the bytes name a registered schema, and that is unlikely to be by chance. */
    @Nullable
    DecodedPayload decode(ByteString bytes, List<RecordHeader> headers) {
        Envelope envelope = part.envelope(bytes, headers);
        ResolvedSchema schema = envelope == null ? null : find(envelope.schemaId());
        if (envelope == null || schema == null) return null;
        DecodedPayload.Builder decoded = DecodedPayload.newBuilder()
                .setSchemaId(schema.id())
                .setSchemaType(schema.type().name());
        try {
            Payload payload = envelope.open(session.parsed(schema));
            decoded.setTypeName(payload.type().name());
            decoded.setJsonBytes(UnsafeByteOperations.unsafeWrap(payload.toJson(style)));
        } catch (InvalidPayloadException wrong) {
            decoded.setError(String.valueOf(wrong.getMessage()));
        }
        // An 8-byte number from 2^24 on begins like an id, and its last three bytes match many schemas.
        boolean mayBeChance =
                !topic.isEmpty() && envelope.hasIdInFront() && (decoded.hasError() || bytes.size() == Long.BYTES);
        return mayBeChance && !belongsToTopic(schema.id(), decoded.getTypeName()) ? null : decoded.build();
    }

    /** Whether the schema is a version, even a soft-deleted one, of a subject that is named after the topic. */
    private boolean belongsToTopic(int id, String typeName) {
        String subject = topic + "-" + part.word();
        // The node's cache answers the common case.
        if (session.isVersionOf(subject, id)) return true;
        List<String> subjects = session.subjectsOf(id);
        return subjects.contains(subject) || subjects.contains(topic + "-" + typeName);
    }

    private @Nullable ResolvedSchema find(SchemaId id) {
        if (unknown.size() >= unknownIdsMax && !session.wasAskedFor(id)) return null;
        ResolvedSchema schema = session.find(id).orElse(null);
        if (schema == null && unknown.size() < unknownIdsMax) unknown.add(id);
        return schema;
    }
}
