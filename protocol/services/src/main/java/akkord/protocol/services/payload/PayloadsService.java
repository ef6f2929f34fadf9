package akkord.protocol.services.payload;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodeRecordsResponse;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.EncodePayloadsResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Payloads;
import akkord.protocol.grpc.v1.SubjectNames;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.schemas.wire.SchemaId;
import akkord.protocol.services.common.RecordProtos;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The gRPC service {@code Payloads}. */
public final class PayloadsService implements Payloads {

    /** The bytes that a record adds besides its JSON, so that records without a schema also fill it. */
    private static final int RECORD_BYTES = 32;

    /** Smaller parts are not worth the budget's lock. */
    private static final int UNCOUNTED_BYTES_MAX = 1 << 10;

    private final Supplier<PayloadContext> context;

    public PayloadsService(Supplier<PayloadContext> context) {
        this.context = context;
    }

    @Override
    public CompletionStage<DecodeRecordsResponse> decode(DecodeRecordsRequest in) {
        Decoding decoding = new Decoding(context.get(), in);
        return decoding.session.run(decoding::resume).whenComplete((response, failure) -> decoding.memory.close());
    }

    @Override
    public CompletionStage<EncodePayloadsResponse> encode(EncodePayloadsRequest in) {
        SchemaSession session = new SchemaSession(context.get());
        MemoryAccount memory = context.get().memory().open(Pool.IN_FLIGHT);
        return session.run(() -> encode(session, in, memory)).whenComplete((response, failure) -> memory.close());
    }

    /** Counts a part of a response that is being built. The door counts the finished one. */
    private static void count(MemoryAccount memory, long bytes) {
        if (bytes > UNCOUNTED_BYTES_MAX && !memory.addUnlessOverdrawn(bytes)) throw MemoryAccount.refusal();
    }

    private EncodePayloadsResponse encode(SchemaSession session, EncodePayloadsRequest in, MemoryAccount memory) {
        ResolvedSchema schema = schema(session, in);
        EncodePayloadsResponse.Builder response =
                EncodePayloadsResponse.newBuilder().setSchemaId(schema.id());
        if (in.getWithSubjects()) response.addAllSubjects(session.subjectsOf(schema.id()));
        long bytesMax = context.get().encodedBytesMax();
        long bytes = 0;
        try {
            ParsedSchema parsed = session.parsed(schema);
            PayloadType type =
                    in.getMessageName().isEmpty() ? parsed.payloadType() : parsed.payloadType(in.getMessageName());
            for (ByteString json : in.getJsonList()) {
                session.requireTime(ErrorCode.INVALID_REQUEST, "encoding the payloads");
                byte[] payload =
                        Envelope.wrap(schema.id(), type, type.fromJson(json.toByteArray(), style(in.getStyle())));
                bytes += RECORD_BYTES + payload.length;
                if (bytes > bytesMax)
                    throw new RefusedException(
                            ErrorCode.MESSAGE_TOO_LARGE,
                            "the encoded payloads have more than " + bytesMax
                                    + " bytes (akkord.payloads.encoded-size-max); send them in parts");
                count(memory, payload.length);
                response.addPayloads(UnsafeByteOperations.unsafeWrap(payload));
            }
        } catch (InvalidPayloadException wrong) {
            response.setError(String.valueOf(wrong.getMessage()));
        }
        return response.build();
    }

    private static ResolvedSchema schema(SchemaSession session, EncodePayloadsRequest in) {
        if (in.hasSubject())
            return session.latest(in.getSubject())
                    .orElseThrow(() -> new SchemaException(
                            SchemaError.SUBJECT_NOT_FOUND, "there is no subject \"" + in.getSubject() + "\""));
        if (!in.hasSchemaId())
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "the request names neither a schema id nor a subject");
        return session.find(new SchemaId.Numeric(in.getSchemaId()))
                .orElseThrow(() -> new SchemaException(
                        SchemaError.SCHEMA_NOT_FOUND, "there is no schema with the id " + in.getSchemaId()));
    }

    private static JsonStyle style(akkord.protocol.grpc.v1.JsonStyle style) {
        return switch (style) {
            case JSON_STYLE_PLAIN -> JsonStyle.PLAIN;
            case JSON_STYLE_STANDARD -> JsonStyle.STANDARD;
            case UNRECOGNIZED ->
                throw new RefusedException(ErrorCode.INVALID_REQUEST, "the style must be 0 (plain) or 1 (standard)");
        };
    }

    /** One request. After a wait for the registry it continues with the record that it had reached. */
    private static final class Decoding {

        private final SchemaSession session;
        private final DecodeRecordsRequest request;
        private final PartDecoder keys;
        private final PartDecoder values;
        private final DecodeRecordsResponse.Builder response = DecodeRecordsResponse.newBuilder();
        private final MemoryAccount memory;
        private long bytesLeft;

        Decoding(PayloadContext context, DecodeRecordsRequest request) {
            this.session = SchemaSession.forDecoding(context);
            this.request = request;
            this.keys = new PartDecoder(
                    session, request.getTopic(), RecordPart.KEY, style(request.getStyle()), context.unknownIdsMax());
            this.values = new PartDecoder(
                    session, request.getTopic(), RecordPart.VALUE, style(request.getStyle()), context.unknownIdsMax());
            this.memory = context.memory().open(Pool.IN_FLIGHT);
            this.bytesLeft = context.decodeResponseBytes();
        }

        DecodeRecordsResponse resume() {
            while (response.getRecordsCount() < request.getRecordsCount()) {
                DecodedRecord decoded = decode(request.getRecords(response.getRecordsCount()));
                count(memory, decoded.getSerializedSize());
                response.addRecords(decoded);
                bytesLeft -= RECORD_BYTES + decoded.getSerializedSize();
                if (bytesLeft <= 0 || session.isOutOfTime()) break;
            }
            return response.build();
        }

        private DecodedRecord decode(FetchedRecord record) {
            List<RecordHeader> headers = RecordProtos.headers(record.getHeadersList());
            DecodedPayload key = record.hasKey() ? keys.decode(record.getKey(), headers) : null;
            DecodedPayload value = record.hasValue() ? values.decode(record.getValue(), headers) : null;
            DecodedRecord.Builder decoded = DecodedRecord.newBuilder();
            if (key != null) decoded.setKey(withSubjects(key));
            if (value != null) decoded.setValue(withSubjects(value));
            return decoded.build();
        }

        private DecodedPayload withSubjects(DecodedPayload payload) {
            int id = payload.getSchemaId();
            if (request.getWithSubjects() && !response.containsSubjects(id))
                response.putSubjects(
                        id,
                        SubjectNames.newBuilder()
                                .addAllNames(session.subjectsOf(id))
                                .build());
            return payload;
        }
    }
}
