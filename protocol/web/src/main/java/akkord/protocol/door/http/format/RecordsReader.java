package akkord.protocol.door.http.format;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import akkord.protocol.services.client.PostedRecord;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the records of one body, all of them or none. A field that it does not know is refused: a misspelt value would be a tombstone. */
public final class RecordsReader {

    public static final Schema RECORDS = Schema.OBJECT
            .with(
                    "records",
                    Schema.arrayOf(Schema.OBJECT
                            .optional("key", Schema.ANY)
                            .optional("value", Schema.ANY)
                            .optional("partition", Schema.INTEGER.orNull())
                            .optional("timestamp", Schema.INTEGER.meaning("milliseconds since 1970"))
                            .optional("headers", RecordFormat.HEADERS)))
            .optional(
                    "key_schema",
                    Schema.TEXT.orNull().meaning("registered under TOPIC-key; with avro, protobuf and jsonschema"))
            .optional("key_schema_id", Schema.INTEGER.orNull())
            .optional("value_schema", Schema.TEXT.orNull().meaning("registered under TOPIC-value"))
            .optional("value_schema_id", Schema.INTEGER.orNull());

    private final byte[] body;
    private final int elementsMax;
    private final JsonKeys jsonKeys;
    private final List<PostedRecord> records = new ArrayList<>();
    private final Map<String, String> schemaTexts = new HashMap<>();
    private final Map<String, Integer> schemaIds = new HashMap<>();
    private int elements;

    /** @param elementsMax records and headers together */
    public RecordsReader(byte[] body, int elementsMax, JsonKeys jsonKeys) {
        this.body = RawJson.withoutMark(body);
        this.jsonKeys = jsonKeys;
        this.elementsMax = elementsMax;
    }

    /** Parses {@code {"records": [...]}}. Ignores other fields, except those for schemas in a format that has them. */
    public List<PostedRecord> records(RecordFormat format) {
        return Json.read(body, in -> {
            expect(in, JsonToken.START_OBJECT, "an object with \"records\"");
            while (nextField(in)) {
                if (in.currentName().equals("records")) {
                    expect(in, JsonToken.START_ARRAY, "an array");
                    while (nextObject(in)) records.add(record(in, format));
                } else if (format.hasSchema()) schemaField(in);
                else in.skipChildren();
            }
            if (records.isEmpty()) throw Json.wrongField("records", "an array of one record or more");
            return records;
        });
    }

    private void schemaField(JsonParser in) throws IOException {
        String name = in.currentName();
        switch (name) {
            case "key_schema", "value_schema" -> {
                expect(in, JsonToken.VALUE_STRING, "a string that holds the schema");
                schemaTexts.put(name, in.getText());
            }
            case "key_schema_id", "value_schema_id" -> schemaIds.put(name, (int) number(in, Integer.MAX_VALUE));
            default -> in.skipChildren();
        }
    }

    /** After {@link #records}. @param part key or value */
    Optional<String> schemaText(String part) {
        return Optional.ofNullable(schemaTexts.get(part + "_schema"));
    }

    Optional<Integer> schemaId(String part) {
        return Optional.ofNullable(schemaIds.get(part + "_schema_id"));
    }

    /** Parses one CloudEvent in the structured mode. */
    public List<PostedRecord> event() {
        return List.of(PostedRecord.anywhere(CloudEvent.structuredRecord(UnsafeByteOperations.unsafeWrap(body))));
    }

    /** Parses an array of CloudEvents, which may be empty. */
    public List<PostedRecord> events() {
        return Json.read(body, in -> {
            expect(in, JsonToken.START_ARRAY, "an array of events");
            while (nextObject(in))
                records.add(PostedRecord.anywhere(CloudEvent.structuredRecord(RawJson.value(in, body))));
            return records;
        });
    }

    private PostedRecord record(JsonParser in, RecordFormat format) throws IOException {
        ByteString key = null;
        ByteString value = null;
        long timestampMillis = LogRecord.UNSET;
        List<RecordHeader> headers = new ArrayList<>(0);
        OptionalInt partition = OptionalInt.empty();
        while (nextField(in)) {
            switch (in.currentName()) {
                case "key" -> {
                    key = format.ofKeys().read(in, body);
                    if (format == RecordFormat.JSON) key = jsonKeys.stored(key);
                }
                case "value" -> value = format.read(in, body);
                case "partition" -> partition = OptionalInt.of((int) number(in, Integer.MAX_VALUE));
                case "timestamp" -> timestampMillis = number(in, Long.MAX_VALUE);
                case "headers" -> {
                    expect(in, JsonToken.START_ARRAY, "an array");
                    while (nextObject(in)) headers.add(header(in));
                }
                default -> throw wrong(in, "named key, value, partition, timestamp or headers");
            }
        }
        if (format == RecordFormat.CLOUDEVENTS) {
            if (value == null) throw wrong(in, "a record with an event as its value");
            LogRecord event = CloudEvent.structuredRecord(value);
            if (key == null) key = event.key();
            headers.addAll(0, event.headers());
        }
        return new PostedRecord(partition, new LogRecord(LogRecord.UNSET, timestampMillis, key, value, headers));
    }

    private RecordHeader header(JsonParser in) throws IOException {
        ByteString value = null;
        ByteString name = null;
        while (nextField(in)) {
            switch (in.currentName()) {
                case "key" -> name = RecordFormat.TEXT.read(in, body);
                case "value" -> value = RecordFormat.BINARY.read(in, body);
                default -> throw wrong(in, "named key or value");
            }
        }
        if (name == null) throw wrong(in, "a header with a key");
        return new RecordHeader(name, value);
    }

    private boolean nextObject(JsonParser in) throws IOException {
        if (in.nextToken() == JsonToken.END_ARRAY) return false;
        expect(in, JsonToken.START_OBJECT, "an object");
        if (++elements > elementsMax)
            throw new HttpError(
                    413,
                    "the body has more than " + elementsMax
                            + " records and headers (akkord.http.produce.elements-max); send it in parts");
        return true;
    }

    /** Goes to the value of the object's next field that is not null. */
    static boolean nextField(JsonParser in) throws IOException {
        while (in.nextToken() == JsonToken.FIELD_NAME) if (in.nextToken() != JsonToken.VALUE_NULL) return true;
        return false;
    }

    private static long number(JsonParser in, long max) throws IOException {
        return RestV2.wholeNumber(in.getText(), 0, max).orElseThrow(() -> wrong(in, "a whole number from 0 to " + max));
    }

    static void expect(JsonParser in, JsonToken token, String expected) {
        if (!in.hasToken(token)) throw wrong(in, expected);
    }

    static HttpError wrong(JsonParser in, String expected) {
        String place = in.getParsingContext().pathAsPointer().toString();
        return new HttpError(422, (place.isEmpty() ? "the body" : place) + " must be " + expected);
    }
}
