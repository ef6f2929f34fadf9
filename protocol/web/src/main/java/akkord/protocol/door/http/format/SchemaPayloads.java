package akkord.protocol.door.http.format;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.EncodePayloadsResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.JsonStyle;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Payloads;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the records of the formats avro, protobuf and jsonschema under the caller's rights, with the REST Proxy's error codes. */
public record SchemaPayloads(CallerServices services) {

    private static final int JSON_DOES_NOT_MATCH = 42203;
    private static final int INVALID_SCHEMA = 42205;
    private static final int REGISTRY_REFUSED = 40801;

    private static final Part KEY =
            new Part("key", 42201, LogRecord::key, (record, key) -> record.with(key, record.value()));
    private static final Part VALUE =
            new Part("value", 42202, LogRecord::value, (record, value) -> record.with(record.key(), value));

    /** @param schemaMissing the error code for a body that has this part and no schema for it */
    private record Part(
            String name,
            int schemaMissing,
            Function<LogRecord, @Nullable ByteString> get,
            BiFunction<LogRecord, ByteString, LogRecord> set) {

        boolean isIn(PostedRecord posted) {
            return get.apply(posted.record()) != null;
        }
    }

    /** Records as they are stored, and the ids of their schemas. */
    public record Encoded(List<PostedRecord> records, Optional<Integer> keySchemaId, Optional<Integer> valueSchemaId) {

        public static Encoded withoutSchema(List<PostedRecord> records) {
            return new Encoded(records, Optional.empty(), Optional.empty());
        }
    }

    /** Reads the body, registers the schemas that it gives as text, and encodes all records or none. */
    public CompletionStage<Encoded> encode(String topic, RecordFormat format, RecordsReader body) {
        List<PostedRecord> posted = body.records(format);
        requireSchema(KEY, body, posted);
        requireSchema(VALUE, body, posted);
        return schemaId(KEY, topic, format, body)
                .thenCompose(
                        keyId -> schemaId(VALUE, topic, format, body).thenCompose(valueId -> encode(KEY, keyId, posted)
                                .thenCompose(withKeys -> encode(VALUE, valueId, withKeys))
                                .thenApply(records -> new Encoded(records, keyId, valueId))))
                .exceptionally(failure -> {
                    throw error(failure);
                });
    }

    private static void requireSchema(Part part, RecordsReader body, List<PostedRecord> records) {
        boolean isGiven = body.schemaId(part.name()).isPresent()
                || body.schemaText(part.name()).isPresent();
        if (!isGiven && records.stream().anyMatch(part::isIn))
            throw new HttpError(
                    part.schemaMissing(),
                    "a record has a " + part.name() + ", so the body needs " + part.name() + "_schema or " + part.name()
                            + "_schema_id");
    }

    private CompletionStage<Optional<Integer>> schemaId(
            Part part, String topic, RecordFormat format, RecordsReader body) {
        Optional<String> text = body.schemaText(part.name());
        if (body.schemaId(part.name()).isPresent() || text.isEmpty())
            return completedFuture(body.schemaId(part.name()));
        return services.service(Schemas.class)
                .register(RegisterSchemaRequest.newBuilder()
                        .setSubject(topic + "-" + part.name())
                        .setSchema(SchemaDefinition.newBuilder()
                                .setType(format == RecordFormat.JSONSCHEMA ? "JSON" : format.name())
                                .setText(text.get()))
                        .build())
                .thenApply(SchemaVersion::getId)
                .thenApply(Optional::of);
    }

    private CompletionStage<List<PostedRecord>> encode(
            Part part, Optional<Integer> schemaId, List<PostedRecord> records) {
        int[] having = IntStream.range(0, records.size())
                .filter(index -> part.isIn(records.get(index)))
                .toArray();
        if (schemaId.isEmpty() || having.length == 0) return completedFuture(records);
        EncodePayloadsRequest.Builder request =
                EncodePayloadsRequest.newBuilder().setSchemaId(schemaId.get()).setStyle(JsonStyle.JSON_STYLE_STANDARD);
        for (int index : having)
            request.addJson(part.get().apply(records.get(index).record()));
        return services.service(Payloads.class)
                .encode(request.build())
                .thenApply(response -> replaced(part, records, having, response));
    }

    private static List<PostedRecord> replaced(
            Part part, List<PostedRecord> records, int[] having, EncodePayloadsResponse response) {
        if (response.getPayloadsCount() < having.length)
            throw new HttpError(
                    JSON_DOES_NOT_MATCH,
                    "/records/" + having[response.getPayloadsCount()] + "/" + part.name() + " does not match schema "
                            + response.getSchemaId() + ": " + response.getError());
        List<PostedRecord> encoded = new ArrayList<>(records);
        for (int i = 0; i < having.length; i++) {
            PostedRecord posted = records.get(having[i]);
            LogRecord record = part.set().apply(posted.record(), response.getPayloads(i));
            encoded.set(having[i], new PostedRecord(posted.partition(), record));
        }
        return encoded;
    }

    /** The registry's own codes mean other things to the REST Proxy's clients. */
    private static HttpError error(Throwable failure) {
        if (!(Stages.cause(failure) instanceof SchemaException refused)
                || refused.error() == SchemaError.UNAVAILABLE
                || refused.error() == SchemaError.NOT_ENABLED) return HttpError.of(failure);
        return new HttpError(
                refused.error() == SchemaError.INVALID_SCHEMA ? INVALID_SCHEMA : REGISTRY_REFUSED,
                refused.getMessage());
    }

    /**
     * Replaces keys and values by their JSON where they can be decoded. Leaves out the records that do not fit one response of the
     * service; the next fetch returns them again.
     */
    public CompletionStage<List<PartitionRecords>> decode(List<PartitionRecords> fetched) {
        DecodeRecordsRequest.Builder request =
                DecodeRecordsRequest.newBuilder().setStyle(JsonStyle.JSON_STYLE_STANDARD);
        fetched.forEach(partition -> request.addAllRecords(partition.getRecordsList()));
        if (request.getRecordsCount() == 0) return completedFuture(fetched);
        return services.service(Payloads.class).decode(request.build()).thenApply(response -> {
            Iterator<DecodedRecord> decoded = response.getRecordsList().iterator();
            List<PartitionRecords> all = new ArrayList<>();
            for (PartitionRecords partition : fetched) {
                PartitionRecords.Builder copy = partition.toBuilder();
                int count = 0;
                for (; count < partition.getRecordsCount() && decoded.hasNext(); count++)
                    copy.setRecords(count, asJson(partition.getRecords(count), decoded.next()));
                all.add(HeldRecords.before(copy.build(), count));
            }
            return all;
        });
    }

    private static FetchedRecord asJson(FetchedRecord record, DecodedRecord decoded) {
        FetchedRecord.Builder copy = record.toBuilder();
        if (decoded.getKey().hasJson()) copy.setKey(decoded.getKey().getJsonBytes());
        if (decoded.getValue().hasJson()) copy.setValue(decoded.getValue().getJsonBytes());
        return copy.build();
    }
}
