package akkord.protocol.door.http.format;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import akkord.protocol.queue.MessageHeaders;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An event of CloudEvents 1.0, between its JSON format and its binding for Kafka. In the structured mode a record's value is the whole
 * event; in the binary mode it is the data, and the attributes are headers.
 *
 * @param attributes strings; those of extensions may be integers and booleans, too
 */
public record CloudEvent(
        Map<String, Object> attributes, @Nullable ByteString data) {

    public static final String TYPE = "application/cloudevents+json";
    public static final String BATCH_TYPE = "application/cloudevents-batch+json";
    public static final Schema SCHEMA = Schema.OBJECT
            .with("specversion", Schema.TEXT)
            .with("id", Schema.TEXT)
            .with("source", Schema.TEXT)
            .with("type", Schema.TEXT)
            .optional("time", Schema.TEXT)
            .optional("partitionkey", Schema.TEXT.meaning("becomes the record's key"))
            .optional("datacontenttype", Schema.TEXT)
            .optional("data", Schema.ANY)
            .optional("data_base64", Schema.TEXT);

    static final String DATA_TYPE = "datacontenttype";

    private static final String HEADER_PREFIX = "ce_";
    private static final String TYPE_HEADER = "content-type";
    private static final int ATTRIBUTES_MAX = 256;
    private static final Pattern NAME = Pattern.compile("(?!data$)[a-z0-9]+");
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]*[/+]json\\s*(;.*)?");

    /** @throws HttpError when the attributes are not those of an event */
    public CloudEvent {
        if (!"1.0".equals(attributes.get("specversion"))) throw wrong("specversion", "\"1.0\"");
        for (String name : List.of("id", "source", "type"))
            if (!(attributes.get(name) instanceof String text) || text.isEmpty())
                throw wrong(name, "a string that is not empty");
        for (String name : attributes.keySet())
            if (!NAME.matcher(name).matches()) throw wrong(name, "named by small letters and digits, and not \"data\"");
        Object time = attributes.get("time");
        if (time != null) checkTime(time.toString());
    }

    /**
     * Parses a record as an event in either mode. Any other record becomes the data of an event of the type {@code
     * akkord.record}.
     */
    public static CloudEvent of(TopicPartition partition, LogRecord record) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        for (RecordHeader header : record.headers()) {
            String name = header.nameText();
            if (name.equalsIgnoreCase(TYPE_HEADER))
                attributes.put(DATA_TYPE, header.valueOrEmpty().toStringUtf8());
            else if (name.startsWith(HEADER_PREFIX))
                attributes.put(
                        name.substring(HEADER_PREFIX.length()),
                        header.valueOrEmpty().toStringUtf8());
        }
        ByteString value = record.value();
        try {
            return dataType(attributes).startsWith(TYPE)
                    ? parse(record.valueOrEmpty())
                    : new CloudEvent(attributes, value);
        } catch (HttpError noEvent) {
            if (dataType(attributes).startsWith(TYPE)) attributes.clear();
            attributes.keySet().retainAll(Set.of(DATA_TYPE));
            attributes.put("specversion", "1.0");
            attributes.put("id", Long.toString(record.offset()));
            attributes.put("source", "/topics/" + partition.topic() + "/partitions/" + partition.partition());
            attributes.put("type", "akkord.record");
            return new CloudEvent(attributes, value);
        }
    }

    /** The record of an event in JSON, which is kept as it came. */
    public static LogRecord structuredRecord(ByteString json) {
        return new LogRecord(
                parse(json).key(), json, List.of(MessageHeaders.of(TYPE_HEADER, TYPE + "; charset=UTF-8")));
    }

    public LogRecord binaryRecord() {
        List<RecordHeader> headers = new ArrayList<>();
        attributes.forEach((name, value) -> headers.add(
                MessageHeaders.of(name.equals(DATA_TYPE) ? TYPE_HEADER : HEADER_PREFIX + name, value.toString())));
        return new LogRecord(key(), data, headers);
    }

    /** In the JSON format. */
    public void write(JsonGenerator out) throws IOException {
        out.writeStartObject();
        for (Map.Entry<String, Object> attribute : attributes.entrySet())
            out.writeObjectField(attribute.getKey(), attribute.getValue());
        if (data != null) writeData(out, data);
        out.writeEndObject();
    }

    private void writeData(JsonGenerator out, ByteString bytes) throws IOException {
        String type = dataType(attributes);
        boolean isJson = JSON_TYPE.matcher(type).matches();
        boolean isText = !isJson && (type.startsWith("text/") || type.contains("xml"));
        Optional<String> json = isJson ? RawJson.of(bytes) : Optional.empty();
        if (json.isPresent()) {
            out.writeFieldName("data");
            out.writeRawValue(json.get());
        } else if (isText && bytes.isValidUtf8()) out.writeStringField("data", bytes.toStringUtf8());
        else out.writeBinaryField("data_base64", bytes.toByteArray());
    }

    private static CloudEvent parse(ByteString json) {
        byte[] text = json.toByteArray();
        return Json.read(text, in -> {
            RecordsReader.expect(in, JsonToken.START_OBJECT, "an event");
            Map<String, Object> attributes = new LinkedHashMap<>();
            ByteString asJson = null;
            ByteString asBytes = null;
            while (RecordsReader.nextField(in)) {
                switch (in.currentName()) {
                    case "data" -> asJson = RawJson.value(in, text);
                    case "data_base64" -> asBytes = RecordFormat.BINARY.read(in, text);
                    default -> attributes.put(in.currentName(), attribute(in));
                }
                if (attributes.size() > ATTRIBUTES_MAX)
                    throw new HttpError(413, "an event may have " + ATTRIBUTES_MAX + " attributes");
            }
            if (asJson == null) return new CloudEvent(attributes, asBytes);
            if (asBytes != null) throw new HttpError(422, "an event has \"data\" or \"data_base64\", not both");
            attributes.putIfAbsent(DATA_TYPE, Json.TYPE);
            boolean isString = asJson.byteAt(0) == '"'
                    && !JSON_TYPE.matcher(dataType(attributes)).matches();
            return new CloudEvent(
                    attributes,
                    isString ? ByteString.copyFromUtf8(Json.read(asJson.toByteArray(), JsonParser::getText)) : asJson);
        });
    }

    private static Object attribute(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case VALUE_STRING -> in.getText();
            case VALUE_NUMBER_INT -> in.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            default -> throw wrong(in.currentName(), "a string, a whole number or a boolean");
        };
    }

    /** The JSON format takes data of no type for JSON. */
    private static String dataType(Map<String, Object> attributes) {
        return attributes.getOrDefault(DATA_TYPE, Json.TYPE).toString().toLowerCase(Locale.ROOT);
    }

    private @Nullable ByteString key() {
        Object key = attributes.get("partitionkey");
        return key == null ? null : ByteString.copyFromUtf8(key.toString());
    }

    private static void checkTime(String time) {
        try {
            var unused = Instant.parse(time);
        } catch (DateTimeParseException notATime) {
            throw wrong("time", "a time as in RFC 3339, such as 2030-01-31T12:00:00Z");
        }
    }

    private static HttpError wrong(String attribute, String expected) {
        return new HttpError(422, "the attribute \"" + attribute + "\" of a CloudEvent must be " + expected);
    }
}
