package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.sharding.cli.output.MessageJson;
import com.google.protobuf.ByteString;
import java.util.Base64;

/**
 * Formats a record as a JSON object on one line. Keys, values and header values are strings, null if absent, or {@code
 * {"base64":"..."}} if the bytes are not valid UTF-8. A decoded key or value is embedded as JSON, and followed by its schema's id.
 */
final class RecordJson {

    private RecordJson() {}

    static String of(String topic, int partition, FetchedRecord record, DecodedRecord decoded, int deliveries) {
        StringBuilder json = new StringBuilder("{\"topic\":");
        MessageJson.quote(topic, json);
        json.append(",\"partition\":").append(partition);
        json.append(",\"offset\":").append(record.getOffset());
        json.append(",\"timestamp\":").append(record.getTimestampMs());
        json.append(",\"deliveries\":").append(deliveries);
        json.append(",\"key\":");
        if (decoded.getKey().hasJson()) append("key", decoded.getKey(), json);
        else append(record.hasKey(), record.getKey(), json);
        json.append(",\"value\":");
        if (decoded.getValue().hasJson()) append("value", decoded.getValue(), json);
        else append(record.hasValue(), record.getValue(), json);
        json.append(",\"headers\":[");
        String separator = "";
        for (Header header : record.getHeadersList()) {
            json.append(separator).append("{\"name\":");
            MessageJson.quote(header.getName(), json);
            json.append(",\"value\":");
            append(header.hasValue(), header.getValue(), json);
            json.append('}');
            separator = ",";
        }
        return json.append("]}\n").toString();
    }

    private static void append(String part, DecodedPayload decoded, StringBuilder json) {
        json.append(decoded.getJson())
                .append(",\"")
                .append(part)
                .append("_schema_id\":")
                .append(decoded.getSchemaId());
    }

    private static void append(boolean isPresent, ByteString bytes, StringBuilder json) {
        if (!isPresent) json.append("null");
        else if (bytes.isValidUtf8()) MessageJson.quote(bytes.toStringUtf8(), json);
        else
            json.append("{\"base64\":\"")
                    .append(Base64.getEncoder().encodeToString(bytes.toByteArray()))
                    .append("\"}");
    }
}
