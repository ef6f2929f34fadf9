package akkord.protocol.engine.topic;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.SchemaRequest;
import akkord.protocol.grpc.engine.SchemaText;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Field;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.parser.SchemaParser;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.schemas.wire.Payload;
import akkord.protocol.schemas.wire.SchemaId;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Turns keys and values that name a registered schema into JSON, for one statement. Any thread. */
final class RecordDecoder {

    /** Other binary data may begin like a schema id, and each unknown id costs a request to the registry. */
    private static final int UNKNOWN_IDS_MAX = 100;

    /** @param json null if the bytes do not match their schema */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Decoded(byte @Nullable [] json, List<Field> fields) {}

    private record TypeName(SchemaId schema, List<Integer> message) {}

    private final SessionLink link;
    private final Map<TypeName, List<Field>> fields = new ConcurrentHashMap<>();
    private final Map<SchemaId, Optional<ParsedSchema>> schemas = new HashMap<>();
    private int unknownIds;

    RecordDecoder(SessionLink link) {
        this.link = link;
    }

    /** Null unless the value names a registered schema. */
    @Nullable
    Decoded value(FetchedRecord record) {
        return record.hasValue() ? decode(record.getValue(), record, Envelope.VALUE_HEADER) : null;
    }

    @Nullable
    Decoded key(FetchedRecord record) {
        return record.hasKey() ? decode(record.getKey(), record, Envelope.KEY_HEADER) : null;
    }

    /** Those of the latest schema of the subject {@code TOPIC-value}; none if there is none that the user may read. */
    List<Field> declaredFields(String topic) {
        try {
            return lookUp(SchemaRequest.newBuilder().setSubject(topic + "-value"))
                    .map(schema -> schema.payloadType().fields())
                    .orElse(List.of());
        } catch (InvalidPayloadException noMessage) {
            return List.of();
        }
    }

    private @Nullable Decoded decode(ByteString bytes, FetchedRecord record, String headerName) {
        ByteBuffer header = null;
        for (int i = 0; i < record.getHeadersCount(); i++) {
            Header each = record.getHeaders(i);
            if (each.getName().equals(headerName)) header = each.getValue().asReadOnlyByteBuffer();
        }
        // No text begins with the byte 0 or 1.
        if (header == null && (bytes.isEmpty() || (bytes.byteAt(0) & 0xFE) != 0)) return null;
        Envelope envelope = Envelope.of(ByteBuffer.wrap(bytes.toByteArray()), header);
        ParsedSchema schema =
                envelope == null ? null : find(envelope.schemaId()).orElse(null);
        if (envelope == null || schema == null) return null;
        try {
            Payload payload = envelope.open(schema);
            List<Field> declared = fields.computeIfAbsent(
                    new TypeName(envelope.schemaId(), payload.type().messageIndexes()),
                    first -> payload.type().fields());
            return new Decoded(payload.toJson(JsonStyle.PLAIN), declared);
        } catch (InvalidPayloadException mismatch) {
            return new Decoded(null, List.of());
        }
    }

    private synchronized Optional<ParsedSchema> find(SchemaId id) {
        if (schemas.containsKey(id) || unknownIds >= UNKNOWN_IDS_MAX) return schemas.getOrDefault(id, Optional.empty());
        Optional<ParsedSchema> found = lookUp(
                id instanceof SchemaId.Guid guid
                        ? SchemaRequest.newBuilder().setGuid(guid.guid().toString())
                        : SchemaRequest.newBuilder().setId(((SchemaId.Numeric) id).id()));
        if (found.isEmpty()) unknownIds++;
        schemas.put(id, found);
        return found;
    }

    private Optional<ParsedSchema> lookUp(SchemaRequest.Builder request) {
        SchemaText schema = link.call(NodeCall.newBuilder().setSchema(request), SchemaText.parser());
        if (schema.getType().isEmpty()) return Optional.empty();
        SchemaLimits limits = SchemaLimits.from(com.typesafe.config.ConfigFactory.parseString(schema.getLimits()));
        try {
            return Optional.of(new SchemaParser(limits)
                    .parse(new SchemaSource(
                            SchemaType.valueOf(schema.getType()), schema.getText(), schema.getReferencesMap())));
        } catch (InvalidSchemaException beyondTheLimits) {
            return Optional.empty();
        }
    }
}
