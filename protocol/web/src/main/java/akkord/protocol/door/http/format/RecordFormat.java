package akkord.protocol.door.http.format;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Schema;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How keys and values are represented in JSON. */
public enum RecordFormat {
    /** As strings in base64. */
    BINARY,
    /** As embedded JSON. */
    JSON,
    /** As strings. */
    TEXT,
    /** The value as a CloudEvent in JSON, the key as a string. */
    CLOUDEVENTS,
    /** As embedded JSON in Avro's JSON encoding. This and the next two are stored in the format of a registered schema. */
    AVRO,
    /** As embedded JSON in Protobuf's mapping. */
    PROTOBUF,
    /** As embedded JSON that matches a JSON Schema. */
    JSONSCHEMA;

    public static final String NAMES = "binary, json, text, cloudevents, avro, protobuf or jsonschema";

    /** The formats of event streams and sockets. */
    public static final String NAMES_WITHOUT_SCHEMA = "binary, json, text or cloudevents";

    private static final Schema ENCODING = Schema.TEXT.meaning("base64, where the bytes do not fit the format");

    static final Schema HEADERS = Schema.arrayOf(Schema.OBJECT
            .with("key", Schema.TEXT)
            .optional("value", Schema.TEXT.orNull().meaning("base64")));

    /** The schema of {@link #writeFields}. */
    public static final Schema RECORD = Schema.OBJECT
            .with("topic", Schema.TEXT)
            .with("key", Schema.ANY)
            .with("value", Schema.ANY)
            .with("partition", Schema.INTEGER)
            .with("offset", Schema.INTEGER)
            .optional("key_encoding", ENCODING)
            .optional("value_encoding", ENCODING)
            .optional("timestamp", Schema.INTEGER)
            .optional("headers", HEADERS);

    /** A record is copied several times while it becomes JSON, outside the memory budget. */
    private static final long RECORD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /** The size of an escaped control character in JSON. */
    private static final int ESCAPE_BYTES = 6;

    private final String mediaType = "application/vnd.kafka." + name().toLowerCase(Locale.ROOT) + ".v2+json";

    public static RecordFormat named(String name) {
        for (RecordFormat format : values()) if (format.name().equalsIgnoreCase(name)) return format;
        throw new HttpError(42204, "the format must be " + NAMES + ", not \"" + name + "\"");
    }

    public static String[] mediaTypes() {
        return Stream.of(values()).map(RecordFormat::mediaType).toArray(String[]::new);
    }

    public String mediaType() {
        return mediaType;
    }

    /** Whether {@link SchemaPayloads} must convert the records before they are written, or after they are read. */
    public boolean hasSchema() {
        return this == AVRO || this == PROTOBUF || this == JSONSCHEMA;
    }

    /** @throws HttpError if the record is too large for this node's heap, as that of a small compressed batch can be */
    public void checkSize(TopicPartition partition, LogRecord record) {
        long bytes = record.storedBytes();
        if (bytes * ESCAPE_BYTES <= RECORD_BYTES_MAX) return;
        for (RecordHeader header : record.headers()) bytes += growthAsText(header.name());
        if (bytes <= RECORD_BYTES_MAX && (this == TEXT || this == CLOUDEVENTS))
            bytes += growthAsText(record.keyOrEmpty()) + growthAsText(record.valueOrEmpty());
        if (bytes > RECORD_BYTES_MAX)
            throw new HttpError(
                    413,
                    "the record at offset " + record.offset() + " of " + partition + " takes " + bytes
                            + " bytes, and this node sends at most " + RECORD_BYTES_MAX
                            + " over HTTP: continue after it, or raise AKKORD_HEAP");
    }

    private static long growthAsText(ByteString text) {
        if (!text.isValidUtf8()) return 0;
        long growth = 0;
        for (var bytes = text.iterator(); bytes.hasNext(); )
            if (Byte.toUnsignedInt(bytes.nextByte()) < ' ') growth += ESCAPE_BYTES - 1;
        return growth;
    }

    /** The fields that the REST Proxy gives of a record. */
    public void writeFields(JsonGenerator out, TopicPartition partition, LogRecord record) throws IOException {
        checkSize(partition, record);
        out.writeStringField("topic", partition.topic());
        ofKeys().write(out, "key", record.key());
        if (this == CLOUDEVENTS) {
            out.writeFieldName("value");
            CloudEvent.of(partition, record).write(out);
        } else write(out, "value", record.value());
        out.writeNumberField("partition", partition.partition());
        out.writeNumberField("offset", record.offset());
    }

    /** Timestamp and headers, which the REST Proxy omits and its strict clients would refuse. */
    public static void writeDetails(JsonGenerator out, LogRecord record) throws IOException {
        out.writeNumberField("timestamp", record.timestampMillis());
        out.writeArrayFieldStart("headers");
        for (RecordHeader header : record.headers()) {
            out.writeStartObject();
            out.writeStringField("key", header.nameText());
            BINARY.write(out, "value", header.value());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    RecordFormat ofKeys() {
        return this == CLOUDEVENTS ? TEXT : this;
    }

    /** Writes bytes that do not fit the format as base64, so that they are not lost and do not block later records. */
    private void write(JsonGenerator out, String field, @Nullable ByteString bytes) throws IOException {
        out.writeFieldName(field);
        Optional<String> json = (this == JSON || hasSchema()) && bytes != null ? RawJson.of(bytes) : Optional.empty();
        if (bytes == null) out.writeNull();
        else if (json.isPresent()) out.writeRawValue(json.get());
        else if (this == TEXT && bytes.isValidUtf8()) out.writeUTF8String(bytes.toByteArray(), 0, bytes.size());
        else {
            out.writeBinary(bytes.newInput(), bytes.size());
            if (this != BINARY) out.writeStringField(field + "_encoding", "base64");
        }
    }

    /** The value at which the parser of {@code text} stands, which is not null. */
    ByteString read(JsonParser in, byte[] text) throws IOException {
        if (this == JSON || this == CLOUDEVENTS || hasSchema()) return RawJson.value(in, text);
        if (!in.hasToken(JsonToken.VALUE_STRING))
            throw RecordsReader.wrong(in, this == TEXT ? "a string" : "a string in base64");
        if (this == TEXT) return ByteString.copyFromUtf8(in.getText());
        try {
            return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(in.getText()));
        } catch (IllegalArgumentException notBase64) {
            throw RecordsReader.wrong(in, "a string in base64");
        }
    }
}
