package akkord.protocol.door.http.registry;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Pieces;
import akkord.protocol.door.http.Schema;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaImport;
import akkord.protocol.grpc.v1.SchemaVersion;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletionStage;

/** Writes the bodies of the registry's responses, and describes them for OpenAPI. */
final class RegistryResponses {

    static final String TYPE = "application/vnd.schemaregistry.v1+json";

    /** The media types of request bodies. */
    static final String[] ACCEPTED = {TYPE, "application/vnd.schemaregistry+json", Json.TYPE, "application/octet-stream"
    };

    static final Schema DEFINITION = Schema.OBJECT
            .with("schema", Schema.TEXT)
            .optional("schemaType", Schema.TEXT.meaning("AVRO (the default), PROTOBUF or JSON"))
            .optional(
                    "references",
                    Schema.arrayOf(Schema.OBJECT
                            .with("name", Schema.TEXT)
                            .with("subject", Schema.TEXT)
                            .with("version", Schema.INTEGER)));
    static final Schema IDENTIFIED = DEFINITION.with("id", Schema.INTEGER).with("guid", Schema.TEXT);
    static final Schema VERSION = IDENTIFIED
            .with("subject", Schema.TEXT)
            .with("version", Schema.INTEGER)
            .optional("deleted", Schema.BOOLEAN);

    private static final ContentType CONTENT_TYPE = ContentTypes.parse(TYPE);

    private RegistryResponses() {}

    /** @param value a tree, or records, lists and maps */
    static HttpResponse ok(Object value) {
        return Json.ok(CONTENT_TYPE, Json.bytes(value));
    }

    /** The schema's bare text, which is not JSON if the schema is Protobuf. */
    static HttpResponse text(SchemaDefinition schema) {
        return Json.ok(CONTENT_TYPE, schema.getTextBytes().toByteArray());
    }

    static HttpResponse ok(GetSchemaResponse found) {
        return ok(
                withDefinition(Json.object().put("id", found.getId()).put("guid", found.getGuid()), found.getSchema()));
    }

    static HttpResponse ok(SchemaVersion version) {
        return ok(json(version));
    }

    static ObjectNode json(SchemaVersion version) {
        ObjectNode json = Json.object()
                .put("subject", version.getSubject())
                .put("version", version.getVersion())
                .put("id", version.getId())
                .put("guid", version.getGuid());
        if (version.getDeleted()) json.put("deleted", true);
        return withDefinition(json, version.getSchema());
    }

    private static ObjectNode withDefinition(ObjectNode json, SchemaDefinition schema) {
        json.put("schemaType", schema.getType());
        if (schema.getReferencesCount() > 0) {
            ArrayNode references = json.putArray("references");
            for (SchemaImport reference : schema.getReferencesList())
                references
                        .addObject()
                        .put("name", reference.getName())
                        .put("subject", reference.getSubject())
                        .put("version", reference.getVersion());
        }
        return json.put("schema", schema.getText());
    }

    /**
     * A JSON array of the entries that the request's {@code offset} and {@code limit} select, sent as fast as the client reads it.
     * The status waits for the first entry. A later failure aborts the response, so a partial list never looks complete.
     */
    static <T> CompletionStage<HttpResponse> array(HttpCall call, Source<T, ?> entries, ActorSystem<?> system) {
        return entries.drop(call.query("offset", 0))
                .take(RegistryRequests.limit(call))
                .map(entry -> ByteString.fromArrayUnsafe(Json.bytes(entry)))
                .prefixAndTail(1)
                .runWith(Sink.head(), system)
                .thenApply(parts -> HttpResponse.create()
                        .withEntity(HttpEntities.createChunked(
                                CONTENT_TYPE,
                                Source.from(parts.first())
                                        .concat(parts.second())
                                        .intersperse(
                                                ByteString.fromString("["),
                                                ByteString.fromString(","),
                                                ByteString.fromString("]"))
                                        .batchWeighted(
                                                Pieces.BYTES,
                                                part -> (long) part.size(),
                                                part -> part,
                                                ByteString::concat))));
    }
}
