package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.sharding.cli.output.MessageJson;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import java.io.IOException;

/**
 * Formats a record as a JSON object on one line. Keys, values and header values are strings, null if absent, or {@code
 * {"base64":"..."}} if the bytes are not valid UTF-8. A decoded key or value is embedded as JSON, and followed by its schema's id.
 */
final class RecordJson {

    private RecordJson() {}

    static String of(String topic, int partition, FetchedRecord record, DecodedRecord decoded, int deliveries) {
        String object = MessageJson.text(json -> {
            json.writeStartObject();
            json.writeStringField("topic", topic);
            json.writeNumberField("partition", partition);
            json.writeNumberField("offset", record.getOffset());
            json.writeNumberField("timestamp", record.getTimestampMs());
            json.writeNumberField("deliveries", deliveries);
            if (decoded.getKey().hasJson()) writeDecoded("key", decoded.getKey(), json);
            else writeBytes("key", record.hasKey(), record.getKey(), json);
            if (decoded.getValue().hasJson()) writeDecoded("value", decoded.getValue(), json);
            else writeBytes("value", record.hasValue(), record.getValue(), json);
            json.writeArrayFieldStart("headers");
            for (Header header : record.getHeadersList()) {
                json.writeStartObject();
                json.writeStringField("name", header.getName());
                writeBytes("value", header.hasValue(), header.getValue(), json);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        });
        return object + "\n";
    }

    private static void writeDecoded(String field, DecodedPayload decoded, JsonGenerator json) throws IOException {
        json.writeFieldName(field);
        json.writeRawValue(decoded.getJson());
        json.writeNumberField(field + "_schema_id", decoded.getSchemaId());
    }

    private static void writeBytes(String field, boolean isPresent, ByteString bytes, JsonGenerator json)
            throws IOException {
        if (!isPresent) json.writeNullField(field);
        else if (bytes.isValidUtf8()) json.writeStringField(field, bytes.toStringUtf8());
        else {
            json.writeObjectFieldStart(field);
            json.writeBinaryField("base64", bytes.toByteArray());
            json.writeEndObject();
        }
    }
}
