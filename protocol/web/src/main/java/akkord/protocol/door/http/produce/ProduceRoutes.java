package akkord.protocol.door.http.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.BinaryMode;
import akkord.protocol.door.http.format.CloudEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RecordsReader;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.door.http.format.SchemaPayloads;
import akkord.protocol.door.http.format.SchemaPayloads.Encoded;
import akkord.protocol.door.http.topic.TopicRoutes;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.Receipt;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** Records and CloudEvents that are posted to a topic or to one of its partitions. */
public final class ProduceRoutes {

    private static final Schema ANSWER = Schema.OBJECT
            .with("offsets", ReceiptJson.OFFSETS)
            .with("key_schema_id", Schema.INTEGER.orNull())
            .with("value_schema_id", Schema.INTEGER.orNull());

    private final RecordBodies bodies;

    public ProduceRoutes(RecordBodies bodies) {
        this.bodies = bodies;
    }

    public List<Route> all() {
        return List.of(
                post("/topics/{topic}", "Writes records to a topic")
                        .to(admitted(call -> write(call, OptionalInt.empty()))),
                post(
                                "/topics/{topic}/partitions/{partition}",
                                "Writes records to one partition, unless they name their own")
                        .to(admitted(this::toPartition)));
    }

    private static Route.Handler admitted(Route.Handler handler) {
        return call -> call.memoryForRecords().thenCompose(reserved -> handler.handle(call));
    }

    private static Route.Builder post(String path, String summary) {
        return Route.post(path, summary)
                .accepts(RecordsReader.RECORDS, RecordFormat.mediaTypes())
                .accepts(RecordsReader.RECORDS, Json.TYPE, RestV2.TYPE)
                .accepts(CloudEvent.SCHEMA, CloudEvent.TYPE)
                .accepts(Schema.arrayOf(CloudEvent.SCHEMA), CloudEvent.BATCH_TYPE)
                .accepts(
                        Schema.ANY.meaning("the data of a CloudEvent whose attributes are headers: ce-id and so on"),
                        Route.ANY_TYPE)
                .answers(ANSWER, RestV2.TYPE);
    }

    private CompletionStage<HttpResponse> toPartition(HttpCall call) {
        return write(call, OptionalInt.of(TopicRoutes.partition(call).partition()));
    }

    /** @param partition for the records that name none */
    private CompletionStage<HttpResponse> write(HttpCall call, OptionalInt partition) {
        return records(call).thenCompose(encoded -> publish(call, encoded, partition));
    }

    private CompletionStage<HttpResponse> publish(HttpCall call, Encoded encoded, OptionalInt partition) {
        List<PostedRecord> records = partition.isEmpty()
                ? encoded.records()
                : encoded.records().stream()
                        .map(posted ->
                                posted.partition().isPresent() ? posted : new PostedRecord(partition, posted.record()))
                        .toList();
        Publisher publisher = call.client().publisher();
        return publisher
                .publishReserved(call.path("topic"), records)
                .whenComplete((receipt, failure) -> publisher.close())
                .thenApply(receipt -> answer(receipt, encoded))
                .exceptionallyCompose(failure -> refusal(call, records, HttpError.of(failure)));
    }

    /** The REST Proxy has different codes for a missing partition and a missing topic; Kafka has one. */
    private static CompletionStage<HttpResponse> refusal(HttpCall call, List<PostedRecord> records, HttpError error) {
        if (error.status() != 404) return failedFuture(error);
        TopicPartition first = new TopicPartition(
                call.path("topic"), records.get(0).partition().orElse(0));
        return call.client().topics().describe(first).thenCompose(exists -> failedFuture(error));
    }

    private CompletionStage<Encoded> records(HttpCall call) {
        String type = call.mediaType();
        if (type.equals(CloudEvent.BATCH_TYPE))
            return plain(bodies.reader(call.body()).events());
        if (type.equals(CloudEvent.TYPE))
            return plain(bodies.reader(call.body()).event());
        if (BinaryMode.isUsedBy(call.request()))
            return plain(List.of(PostedRecord.anywhere(
                    BinaryMode.read(call.request(), call.body()).binaryRecord())));
        RecordFormat format = format(type);
        RecordsReader body = bodies.reader(call.body());
        return format.hasSchema()
                ? new SchemaPayloads(call.client().topics().services()).encode(call.path("topic"), format, body)
                : plain(body.records(format));
    }

    private static CompletionStage<Encoded> plain(List<PostedRecord> records) {
        return completedFuture(Encoded.withoutSchema(records));
    }

    private static RecordFormat format(String type) {
        if (type.equals(Json.TYPE)) return RecordFormat.JSON;
        if (type.equals(RestV2.TYPE)) return RecordFormat.BINARY;
        for (RecordFormat format : RecordFormat.values()) if (format.mediaType().equals(type)) return format;
        throw new HttpError(
                415,
                "Content-Type must be application/vnd.kafka.FORMAT.v2+json (" + RecordFormat.NAMES
                        + ") or that of a CloudEvent, not " + type);
    }

    private static HttpResponse answer(Receipt receipt, Encoded encoded) {
        return RestV2.written(out -> {
            out.writeStartObject();
            ReceiptJson.writeField(out, receipt);
            out.writeObjectField("key_schema_id", encoded.keySchemaId().orElse(null));
            out.writeObjectField("value_schema_id", encoded.valueSchemaId().orElse(null));
            out.writeEndObject();
        });
    }
}
